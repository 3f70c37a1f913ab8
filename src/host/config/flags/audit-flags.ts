/** The flags of the audit log. */
import type { BACKUP_FLAGS } from './backup-flags.ts';

export const AUDIT_FLAGS: typeof BACKUP_FLAGS = [
  [
    'audit-log',
    'string',
    '',
    'Path of the audit log, or stdout. It gets one line for each write, administrative call, authentication request and denied request.',
  ],
  [
    'audit-reads',
    'list',
    '',
    'Key prefixes whose reads are also recorded in the audit log; * means all keys.',
  ],
  ['audit-log-max-size', 'int', '500', "Maximum total size of the audit log's files in MiB."],
];
