/** The commands, in the order in which they are listed, each loaded when it is asked for. */
import type { Listed } from './command.ts';

const loadHashKv = async () => (await import('./commands/hashkv.ts')).hashKv;

export const CATALOG: readonly Listed[] = [
  {
    path: ['backup', 'bump'],
    summary: 'Prints the --bump-revision with which a snapshot file continues an archive',
    load: async () => (await import('./commands/backup-bump.ts')).backupBump,
  },
  {
    path: ['backup', 'list'],
    summary: 'Lists the times and revisions that an archive can restore',
    load: async () => (await import('./commands/backup-list.ts')).backupList,
  },
  {
    path: ['backup', 'prune'],
    summary: 'Deletes timelines that are no longer needed from an archive',
    load: async () => (await import('./commands/backup-prune.ts')).backupPrune,
  },
  {
    path: ['backup', 'reinstate'],
    summary: 'Withdraws the record that a restore has replaced a cluster, so that it may serve',
    load: async () => (await import('./commands/backup-reinstate.ts')).backupReinstate,
  },
  {
    path: ['backup', 'verify'],
    summary: 'Replays an archive and compares it with the hashes that the cluster recorded',
    load: async () => (await import('./commands/backup-verify.ts')).backupVerify,
  },
  {
    path: ['completion'],
    summary: 'Generates the autocompletion script for the specified shell',
    load: async () => (await import('./commands/completion.ts')).completionOf(CATALOG),
  },
  {
    path: ['copies', 'delete'],
    summary: 'Deletes a preserved data directory',
    load: async () => (await import('./commands/copies-change.ts')).copiesDelete,
  },
  {
    path: ['copies', 'list'],
    summary: "Lists a member's current data and its preserved data directories",
    load: async () => (await import('./commands/copies-list.ts')).copiesList,
  },
  {
    path: ['copies', 'restore'],
    summary: 'Restores a preserved data directory, and preserves the current data',
    load: async () => (await import('./commands/copies-change.ts')).copiesRestore,
  },
  {
    path: ['copies', 'set-aside'],
    summary: 'Moves the current data to a preserved data directory, so that the member starts empty',
    load: async () => (await import('./commands/copies-change.ts')).copiesSetAside,
  },
  {
    path: ['defrag'],
    summary: 'Defragments the storage of a stopped member',
    load: async () => (await import('./commands/defrag.ts')).defrag,
  },
  {
    path: ['export'],
    summary: 'Writes the data of a stopped member to a snapshot file',
    load: async () => (await import('./commands/export.ts')).exportSnapshot,
  },
  {
    path: ['export-data-dir'],
    summary: "Converts the data directory of a stopped member to etcd's format",
    load: async () => (await import('./commands/export-data-dir.ts')).exportDataDir,
  },
  {
    path: ['hashkv'],
    summary: 'Prints the HashKV of a snapshot file, or of a stopped member',
    load: loadHashKv,
  },
  {
    path: ['migrate'],
    summary: 'Checks that the data of a stopped member works with another version',
    load: async () => (await import('./commands/migrate.ts')).migrate,
  },
  {
    path: ['preflight'],
    summary: 'Checks whether the data directory of a stopped etcd member can be migrated in place',
    load: async () => (await import('./commands/preflight.ts')).preflight,
  },
  {
    path: ['restore'],
    summary: 'Restores an archive to a time, a revision or its latest state',
    load: async () => (await import('./commands/restore.ts')).restore,
  },
  {
    path: ['salvage'],
    summary: 'Writes the intact records of a damaged member to a snapshot, and lists what is lost',
    load: async () => (await import('./commands/salvage.ts')).salvage,
  },
  { path: ['snapshot', 'hashkv'], summary: 'Does the same as hashkv', load: loadHashKv },
  {
    path: ['snapshot', 'restore'],
    summary: 'Restores an etcd or Quoin snapshot to a new data directory',
    load: async () => (await import('./commands/snapshot-restore.ts')).snapshotRestore,
  },
  {
    path: ['snapshot', 'status'],
    summary: 'Prints the status of a snapshot file',
    load: async () => (await import('./commands/snapshot-status.ts')).snapshotStatus,
  },
  {
    path: ['standby', 'promote'],
    summary: 'Turns a running standby into a member of a new cluster',
    load: async () => (await import('./commands/standby-promote.ts')).standbyPromote,
  },
  {
    path: ['truncate-log'],
    summary: "Truncates a stopped member's damaged log at the damage, and discards later entries",
    load: async () => (await import('./commands/truncate-log.ts')).truncateLog,
  },
  {
    path: ['verify'],
    summary: 'Checks the data of a stopped member for damage, and suggests a remedy',
    load: async () => (await import('./commands/verify.ts')).verify,
  },
  {
    path: ['version'],
    summary: 'Prints the version',
    load: async () => (await import('./commands/version.ts')).version,
  },
  {
    path: ['wal', 'dump'],
    summary: "Prints the entries of a stopped member's log",
    load: async () => (await import('./commands/wal-dump.ts')).walDump,
  },
];
