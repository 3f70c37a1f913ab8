/** The flags for continuous backup, and for starting from an archive. */
import type { FlagKind } from '../../../base/flags/go-flags.ts';

export const BACKUP_FLAGS: readonly (readonly [
  name: string,
  kind: FlagKind,
  fallback: string,
  usage: string,
])[] = [
  ['backup-url', 'string', '', 'Directory or s3://BUCKET/PREFIX in which to keep a continuous backup.'],
  [
    'backup-credentials',
    'string',
    '',
    'File with the AWS_ variables that give access to the bucket, in place of the environment.',
  ],
  [
    'backup-key-file',
    'string',
    '',
    'File with the key that encrypts the archive of --backup-url and --restore-from.',
  ],
  [
    'backup-retention',
    'duration',
    '168h',
    'How long the backup keeps old states, so that they can be restored; 0 keeps everything.',
  ],
  ['backup-interval', 'duration', '1s', 'How often new changes are uploaded.'],
  [
    'backup-base-interval',
    'duration',
    '6h',
    'How often a base snapshot (a full snapshot of the store) is uploaded, if there were changes.',
  ],
  [
    'backup-verify-interval',
    'duration',
    '0',
    'How often the uploading member verifies the archive; 0 means never.',
  ],
  [
    'restore-from',
    'string',
    '',
    'Archive or snapshot file from which a new cluster starts. It is ignored if the cluster exists.',
  ],
  [
    'restore-bump-revision',
    'uint',
    '1000000000',
    'How much --restore-from raises the revision of a snapshot file; 0 keeps the revision and the history.',
  ],
  [
    'restore-to-time',
    'string',
    '',
    'Time to which --restore-from restores, including the time zone; if empty, the latest state is restored.',
  ],
  ['restore-to-revision', 'uint', '0', 'Revision to which --restore-from restores; 0 means the latest.'],
  [
    'restore-timeline',
    'string',
    '',
    'Timeline that --restore-from uses, if the archive has several that match.',
  ],
  [
    'standby',
    'bool',
    'false',
    'Run as a standby, which applies new changes from the archive of --restore-from and serves serializable reads until it is promoted.',
  ],
];
