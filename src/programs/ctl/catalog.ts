/** Every command: its name, one line about it, and the file that is loaded when it is asked for. */
import type { Listed } from './find-command.ts';

const listed = (name: string, summary: string, load: Listed['load']): Listed => ({
  path: name.split(' '),
  summary,
  load,
});

export const CATALOG: readonly Listed[] = [
  listed('get', 'Reads a key or a range of keys', async () => (await import('./commands/get.ts')).get),
  listed('put', 'Writes a key', async () => (await import('./commands/put.ts')).put),
  listed('del', 'Deletes a key or a range of keys', async () => (await import('./commands/del.ts')).del),
  listed(
    'ls',
    'Lists the keys and prefixes one level below a prefix',
    async () => (await import('./commands/ls.ts')).ls,
  ),
  listed('find', 'Searches keys and values', async () => (await import('./commands/find.ts')).find),
  listed('du', 'Shows the space that each prefix takes', async () => (await import('./commands/du.ts')).du),
  listed('txn', 'Runs a transaction', async () => (await import('./commands/txn.ts')).txn),
  listed(
    'watch',
    'Watches a key or a range of keys for changes',
    async () => (await import('./commands/watch.ts')).watch,
  ),
  listed(
    'history',
    'Shows the changes of a key or a range of keys',
    async () => (await import('./commands/history.ts')).history,
  ),
  listed(
    'undo',
    'Restores a key or a range of keys to an earlier time or revision',
    async () => (await import('./commands/undo.ts')).undo,
  ),
  listed(
    'export',
    'Prints the keys below a prefix in the file format that import reads',
    async () => (await import('./commands/export.ts')).exportCommand,
  ),
  listed(
    'import',
    'Writes the keys of a file, after showing what would change',
    async () => (await import('./commands/import.ts')).importCommand,
  ),
  listed(
    'compaction',
    'Discards the history before a revision',
    async () => (await import('./commands/compaction.ts')).compaction,
  ),
  listed(
    'lease grant',
    'Creates a lease',
    async () => (await import('./commands/lease-grant.ts')).leaseGrant,
  ),
  listed(
    'lease keep-alive',
    'Keeps a lease alive',
    async () => (await import('./commands/lease-keep-alive.ts')).leaseKeepAlive,
  ),
  listed('lease list', 'Lists all leases', async () => (await import('./commands/lease-list.ts')).leaseList),
  listed(
    'lease revoke',
    'Revokes a lease and deletes its keys',
    async () => (await import('./commands/lease-revoke.ts')).leaseRevoke,
  ),
  listed(
    'lease timetolive',
    'Prints the remaining time of a lease',
    async () => (await import('./commands/lease-timetolive.ts')).leaseTimeToLive,
  ),
  listed(
    'member add',
    'Adds a member to the cluster',
    async () => (await import('./commands/member-add.ts')).memberAdd,
  ),
  listed(
    'member list',
    'Lists the members',
    async () => (await import('./commands/member-list.ts')).memberList,
  ),
  listed(
    'cluster-file',
    "Prints the cluster file with the members' current addresses",
    async () => (await import('./commands/cluster-file.ts')).clusterFile,
  ),
  listed(
    'member promote',
    'Promotes a learner to a voting member',
    async () => (await import('./commands/member-promote.ts')).memberPromote,
  ),
  listed(
    'member remove',
    'Removes a member',
    async () => (await import('./commands/member-remove.ts')).memberRemove,
  ),
  listed(
    'member update',
    "Changes a member's peer URLs",
    async () => (await import('./commands/member-update.ts')).memberUpdate,
  ),
  listed(
    'endpoint hashkv',
    'Prints the hash of the keys of each endpoint',
    async () => (await import('./commands/endpoint-hashkv.ts')).endpointHashKv,
  ),
  listed(
    'endpoint health',
    'Checks the health of each endpoint',
    async () => (await import('./commands/endpoint-health.ts')).endpointHealth,
  ),
  listed(
    'endpoint status',
    'Prints the status of each endpoint',
    async () => (await import('./commands/endpoint-status.ts')).endpointStatus,
  ),
  listed(
    'console',
    'Serves a web console for the cluster on this machine',
    async () => (await import('./commands/console.ts')).consoleCommand,
  ),
  listed(
    'doctor',
    'Diagnoses problems in a cluster and suggests remedies',
    async () => (await import('./commands/doctor.ts')).doctor,
  ),
  listed(
    'preflight',
    'Checks whether Quoin can safely replace or join etcd, and changes nothing',
    async () => (await import('./commands/preflight.ts')).preflight,
  ),
  listed('top', 'Shows the live load of a cluster', async () => (await import('./commands/top.ts')).top),
  listed(
    'alarm disarm',
    'Disarms all alarms',
    async () => (await import('./commands/alarm-disarm.ts')).alarmDisarm,
  ),
  listed('alarm list', 'Lists the alarms', async () => (await import('./commands/alarm-list.ts')).alarmList),
  listed(
    'defrag',
    'Defragments the storage of the given members',
    async () => (await import('./commands/defrag.ts')).defrag,
  ),
  listed(
    'move-leader',
    'Transfers leadership to another member',
    async () => (await import('./commands/move-leader.ts')).moveLeader,
  ),
  listed(
    'snapshot save',
    'Saves a snapshot of a member to a file',
    async () => (await import('./commands/snapshot-save.ts')).snapshotSave,
  ),
  listed(
    'snapshot status',
    'Prints the status of a snapshot file',
    async () => (await import('./commands/snapshot-status.ts')).snapshotStatus,
  ),
  listed(
    'snapshot restore',
    'Restores a snapshot file to a new data directory',
    async () => (await import('./commands/snapshot-restore.ts')).snapshotRestore,
  ),
  listed(
    'cert issue',
    'Issues another certificate with which a user logs in',
    async () => (await import('./commands/cert-issue.ts')).certIssue,
  ),
  listed(
    'cert list',
    "Lists the users' certificates",
    async () => (await import('./commands/cert-list.ts')).certList,
  ),
  listed(
    'cert withdraw',
    'Withdraws a certificate, also on its open connections',
    async () => (await import('./commands/cert-withdraw.ts')).certWithdraw,
  ),
  listed('user add', 'Adds a user', async () => (await import('./commands/user-add.ts')).userAdd),
  listed('user delete', 'Deletes a user', async () => (await import('./commands/user-delete.ts')).userDelete),
  listed('user get', "Prints a user's roles", async () => (await import('./commands/user-get.ts')).userGet),
  listed(
    'user grant-role',
    'Grants a role to a user',
    async () => (await import('./commands/user-grant-role.ts')).userGrantRole,
  ),
  listed('user list', 'Lists all users', async () => (await import('./commands/user-list.ts')).userList),
  listed(
    'user passwd',
    "Changes a user's password",
    async () => (await import('./commands/user-passwd.ts')).userPasswd,
  ),
  listed(
    'user revoke-role',
    'Revokes a role from a user',
    async () => (await import('./commands/user-revoke-role.ts')).userRevokeRole,
  ),
  listed('role add', 'Adds a role', async () => (await import('./commands/role-add.ts')).roleAdd),
  listed('role delete', 'Deletes a role', async () => (await import('./commands/role-delete.ts')).roleDelete),
  listed(
    'role get',
    "Prints a role's permissions",
    async () => (await import('./commands/role-get.ts')).roleGet,
  ),
  listed(
    'role grant-permission',
    'Grants a permission to a role',
    async () => (await import('./commands/role-grant-permission.ts')).roleGrantPermission,
  ),
  listed('role list', 'Lists all roles', async () => (await import('./commands/role-list.ts')).roleList),
  listed(
    'role revoke-permission',
    'Revokes a permission from a role',
    async () => (await import('./commands/role-revoke-permission.ts')).roleRevokePermission,
  ),
  listed(
    'auth disable',
    'Disables authentication',
    async () => (await import('./commands/auth-disable.ts')).authDisable,
  ),
  listed(
    'auth enable',
    'Enables authentication',
    async () => (await import('./commands/auth-enable.ts')).authEnable,
  ),
  listed(
    'auth status',
    'Prints whether authentication is enabled',
    async () => (await import('./commands/auth-status.ts')).authStatus,
  ),
  listed(
    'lock',
    'Acquires a lock, and optionally runs a command while holding it',
    async () => (await import('./commands/lock.ts')).lock,
  ),
  listed(
    'elect',
    'Campaigns in an election, or observes it',
    async () => (await import('./commands/elect.ts')).elect,
  ),
  listed(
    'make-mirror',
    'Copies keys to another cluster, and keeps them up to date',
    async () => (await import('./commands/make-mirror.ts')).makeMirror,
  ),
  listed(
    'downgrade cancel',
    'Cancels a downgrade',
    async () => (await import('./commands/downgrade-cancel.ts')).downgradeCancel,
  ),
  listed(
    'downgrade enable',
    'Starts a downgrade',
    async () => (await import('./commands/downgrade-enable.ts')).downgradeEnable,
  ),
  listed(
    'downgrade validate',
    'Checks whether a downgrade is possible',
    async () => (await import('./commands/downgrade-validate.ts')).downgradeValidate,
  ),
  listed('completion', 'Prints a shell completion script', async () =>
    (await import('./commands/completion.ts')).completionOf(CATALOG),
  ),
  listed(
    'check datascale',
    "Measures the server's memory use for a given amount of data",
    async () => (await import('./commands/check-datascale.ts')).checkDatascale,
  ),
  listed(
    'check perf',
    'Checks the performance of the cluster',
    async () => (await import('./commands/check-perf.ts')).checkPerf,
  ),
  listed('options', 'Lists the global options', async () => (await import('./commands/options.ts')).options),
  listed('version', 'Prints the version', async () => (await import('./commands/version.ts')).version),
];
