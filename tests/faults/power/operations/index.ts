import { BACKUP_OPERATIONS } from './backups.js';
import { CLUSTER_OPERATIONS } from './cluster.js';
import { MEMBER_OPERATIONS } from './member.js';
import type { Operations } from './operation.js';
import { STALL_OPERATIONS } from './stalls.js';
import { TOOL_OPERATIONS } from './tools.js';

export const OPERATIONS: Operations = {
  ...MEMBER_OPERATIONS,
  ...TOOL_OPERATIONS,
  ...BACKUP_OPERATIONS,
  ...CLUSTER_OPERATIONS,
  ...STALL_OPERATIONS,
};
