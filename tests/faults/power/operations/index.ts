import { BACKUP_OPERATIONS } from './backups.ts';
import { CLUSTER_OPERATIONS } from './cluster.ts';
import { MEMBER_OPERATIONS } from './member.ts';
import type { Operations } from './operation.ts';
import { STALL_OPERATIONS } from './stalls.ts';
import { TOOL_OPERATIONS } from './tools.ts';

export const OPERATIONS: Operations = {
  ...MEMBER_OPERATIONS,
  ...TOOL_OPERATIONS,
  ...BACKUP_OPERATIONS,
  ...CLUSTER_OPERATIONS,
  ...STALL_OPERATIONS,
};
