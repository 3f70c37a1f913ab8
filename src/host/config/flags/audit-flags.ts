/** The flags of the audit log. */
import type { BACKUP_FLAGS } from './backup-flags.js';

export const AUDIT_FLAGS: typeof BACKUP_FLAGS = [
  [
    'audit-log',
    'string',
    '',
    'File, or stdout, that gets a line for each write, administrative call, login and denial.',
  ],
  ['audit-reads', 'list', '', 'Prefixes whose reads also go into the audit log; * stands for all keys.'],
  ['audit-log-max-size', 'int', '500', 'Most MiB that the files of the audit log take together.'],
];
