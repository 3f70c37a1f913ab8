/** The commands, in the order in which they are listed, each loaded when it is asked for. */
import type { Listed } from './command.js';

const loadHashKv = async () => (await import('./commands/hashkv.js')).hashKv;

export const CATALOG: readonly Listed[] = [
  {
    path: ['completion'],
    summary: 'Generates the autocompletion script for the specified shell',
    load: async () => (await import('./commands/completion.js')).completionOf(CATALOG),
  },
  {
    path: ['defrag'],
    summary: 'Defragments the storage of a stopped member',
    load: async () => (await import('./commands/defrag.js')).defrag,
  },
  {
    path: ['export'],
    summary: "Writes a stopped member's state as a snapshot file",
    load: async () => (await import('./commands/export.js')).exportSnapshot,
  },
  {
    path: ['export-data-dir'],
    summary: "Makes a data directory of etcd's from one of a stopped member",
    load: async () => (await import('./commands/export-data-dir.js')).exportDataDir,
  },
  {
    path: ['hashkv'],
    summary: 'Prints the HashKV of a snapshot file, or of a stopped member',
    load: loadHashKv,
  },
  {
    path: ['migrate'],
    summary: "Makes a stopped member's data fit another version",
    load: async () => (await import('./commands/migrate.js')).migrate,
  },
  {
    path: ['preflight'],
    summary: 'Checks whether Quoin can take over the data directory of a stopped etcd member',
    load: async () => (await import('./commands/preflight.js')).preflight,
  },
  { path: ['snapshot', 'hashkv'], summary: 'The same as hashkv', load: loadHashKv },
  {
    path: ['snapshot', 'restore'],
    summary: 'Restores a snapshot of etcd or Quoin to a data directory',
    load: async () => (await import('./commands/snapshot-restore.js')).snapshotRestore,
  },
  {
    path: ['snapshot', 'status'],
    summary: 'Gets backend snapshot status of a given file',
    load: async () => (await import('./commands/snapshot-status.js')).snapshotStatus,
  },
  {
    path: ['verify'],
    summary: 'Says what is damaged in the data of a stopped member, and what mends it',
    load: async () => (await import('./commands/verify.js')).verify,
  },
  {
    path: ['version'],
    summary: 'Prints the version',
    load: async () => (await import('./commands/version.js')).version,
  },
  {
    path: ['wal', 'dump'],
    summary: "Prints the entries of a stopped member's log",
    load: async () => (await import('./commands/wal-dump.js')).walDump,
  },
];
