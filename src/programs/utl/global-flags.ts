import type { ToolFlag } from '../../base/flags/pflag.ts';
import { flag } from './command.ts';

/** The flags that every command takes. */
export const GLOBAL_FLAGS: readonly ToolFlag[] = [
  flag(
    'cluster-file',
    'string',
    '',
    "Cluster file with the backup's URL and keys, or - for standard input (default $QUOINCTL_CLUSTER_FILE)",
  ),
  flag(
    'timeout',
    'duration',
    10_000,
    'Time to wait for a member that is still shutting down; 0 waits forever',
  ),
  {
    name: 'write-out',
    kind: 'string',
    short: 'w',
    default: 'simple',
    usage: 'set the output format (fields, json, protobuf, simple, table)',
  },
];
