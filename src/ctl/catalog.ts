/** Every command: its name, one line about it, and the file that is loaded when it is asked for. */
import type { Listed } from './find-command.js';

const listed = (name: string, summary: string, load: Listed['load']): Listed => ({
  path: name.split(' '),
  summary,
  load,
});

export const CATALOG: readonly Listed[] = [
  listed('get', 'Reads a key or a range of keys', async () => (await import('./commands/get.js')).get),
  listed('put', 'Writes a key', async () => (await import('./commands/put.js')).put),
  listed('del', 'Deletes a key or a range of keys', async () => (await import('./commands/del.js')).del),
  listed(
    'txn',
    'Does several things in one step, on conditions',
    async () => (await import('./commands/txn.js')).txn,
  ),
  listed(
    'watch',
    'Prints the changes of keys as they happen',
    async () => (await import('./commands/watch.js')).watch,
  ),
  listed(
    'compaction',
    'Drops the history before a revision',
    async () => (await import('./commands/compaction.js')).compaction,
  ),
  listed('lease grant', 'Makes a lease', async () => (await import('./commands/lease-grant.js')).leaseGrant),
  listed(
    'lease keep-alive',
    'Keeps a lease alive',
    async () => (await import('./commands/lease-keep-alive.js')).leaseKeepAlive,
  ),
  listed('lease list', 'Lists all leases', async () => (await import('./commands/lease-list.js')).leaseList),
  listed(
    'lease revoke',
    'Ends a lease, and deletes its keys',
    async () => (await import('./commands/lease-revoke.js')).leaseRevoke,
  ),
  listed(
    'lease timetolive',
    'Tells what is left of a lease',
    async () => (await import('./commands/lease-timetolive.js')).leaseTimeToLive,
  ),
  listed(
    'member add',
    'Adds a member to the cluster',
    async () => (await import('./commands/member-add.js')).memberAdd,
  ),
  listed(
    'member list',
    'Lists the members',
    async () => (await import('./commands/member-list.js')).memberList,
  ),
  listed(
    'member promote',
    'Makes a learner a voter',
    async () => (await import('./commands/member-promote.js')).memberPromote,
  ),
  listed(
    'member remove',
    'Removes a member',
    async () => (await import('./commands/member-remove.js')).memberRemove,
  ),
  listed(
    'member update',
    "Changes a member's peer URLs",
    async () => (await import('./commands/member-update.js')).memberUpdate,
  ),
  listed(
    'endpoint hashkv',
    'Compares members by the hash of their keys',
    async () => (await import('./commands/endpoint-hashkv.js')).endpointHashKv,
  ),
  listed(
    'endpoint health',
    'Tells which members serve',
    async () => (await import('./commands/endpoint-health.js')).endpointHealth,
  ),
  listed(
    'endpoint status',
    'Tells version, size and progress of members',
    async () => (await import('./commands/endpoint-status.js')).endpointStatus,
  ),
  listed(
    'doctor',
    'Looks for what is wrong with a cluster, and says how to mend it',
    async () => (await import('./commands/doctor.js')).doctor,
  ),
  listed(
    'preflight',
    'Checks whether Quoin can safely replace or join etcd, and changes nothing',
    async () => (await import('./commands/preflight.js')).preflight,
  ),
  listed(
    'top',
    'Shows what a cluster does, as it does it',
    async () => (await import('./commands/top.js')).top,
  ),
  listed(
    'alarm disarm',
    'Ends all alarms',
    async () => (await import('./commands/alarm-disarm.js')).alarmDisarm,
  ),
  listed('alarm list', 'Lists the alarms', async () => (await import('./commands/alarm-list.js')).alarmList),
  listed(
    'defrag',
    'Gives the space of deleted keys back to the disk',
    async () => (await import('./commands/defrag.js')).defrag,
  ),
  listed(
    'move-leader',
    'Hands leadership to another member',
    async () => (await import('./commands/move-leader.js')).moveLeader,
  ),
  listed(
    'snapshot save',
    "Saves a member's data in a file",
    async () => (await import('./commands/snapshot-save.js')).snapshotSave,
  ),
  listed(
    'snapshot status',
    'Tells what is in such a file',
    async () => (await import('./commands/snapshot-status.js')).snapshotStatus,
  ),
  listed(
    'snapshot restore',
    'Makes a data directory of such a file',
    async () => (await import('./commands/snapshot-restore.js')).snapshotRestore,
  ),
  listed('user add', 'Makes a user', async () => (await import('./commands/user-add.js')).userAdd),
  listed('user delete', 'Deletes a user', async () => (await import('./commands/user-delete.js')).userDelete),
  listed('user get', "Tells a user's roles", async () => (await import('./commands/user-get.js')).userGet),
  listed(
    'user grant-role',
    'Gives a user a role',
    async () => (await import('./commands/user-grant-role.js')).userGrantRole,
  ),
  listed('user list', 'Lists all users', async () => (await import('./commands/user-list.js')).userList),
  listed(
    'user passwd',
    "Changes a user's password",
    async () => (await import('./commands/user-passwd.js')).userPasswd,
  ),
  listed(
    'user revoke-role',
    'Takes a role from a user',
    async () => (await import('./commands/user-revoke-role.js')).userRevokeRole,
  ),
  listed('role add', 'Makes a role', async () => (await import('./commands/role-add.js')).roleAdd),
  listed('role delete', 'Deletes a role', async () => (await import('./commands/role-delete.js')).roleDelete),
  listed(
    'role get',
    'Tells what a role may do',
    async () => (await import('./commands/role-get.js')).roleGet,
  ),
  listed(
    'role grant-permission',
    'Lets a role read or write keys',
    async () => (await import('./commands/role-grant-permission.js')).roleGrantPermission,
  ),
  listed('role list', 'Lists all roles', async () => (await import('./commands/role-list.js')).roleList),
  listed(
    'role revoke-permission',
    'Takes a permission from a role',
    async () => (await import('./commands/role-revoke-permission.js')).roleRevokePermission,
  ),
  listed(
    'auth disable',
    'Lets everybody in',
    async () => (await import('./commands/auth-disable.js')).authDisable,
  ),
  listed(
    'auth enable',
    'Asks everybody for name and password',
    async () => (await import('./commands/auth-enable.js')).authEnable,
  ),
  listed(
    'auth status',
    'Tells whether users must log in',
    async () => (await import('./commands/auth-status.js')).authStatus,
  ),
  listed(
    'lock',
    'Holds a lock, alone or while a program runs',
    async () => (await import('./commands/lock.js')).lock,
  ),
  listed(
    'elect',
    'Takes part in an election, or watches it',
    async () => (await import('./commands/elect.js')).elect,
  ),
  listed(
    'make-mirror',
    'Copies keys to another cluster, and keeps them up to date',
    async () => (await import('./commands/make-mirror.js')).makeMirror,
  ),
  listed(
    'downgrade cancel',
    'Ends a downgrade',
    async () => (await import('./commands/downgrade-cancel.js')).downgradeCancel,
  ),
  listed(
    'downgrade enable',
    'Begins a downgrade',
    async () => (await import('./commands/downgrade-enable.js')).downgradeEnable,
  ),
  listed(
    'downgrade validate',
    'Tells whether a downgrade is possible',
    async () => (await import('./commands/downgrade-validate.js')).downgradeValidate,
  ),
  listed('completion', 'Prints a script by which a shell completes command lines', async () =>
    (await import('./commands/completion.js')).completionOf(CATALOG),
  ),
  listed(
    'check datascale',
    'Measures the memory that keys take',
    async () => (await import('./commands/check-datascale.js')).checkDatascale,
  ),
  listed(
    'check perf',
    'Measures whether the cluster holds a load',
    async () => (await import('./commands/check-perf.js')).checkPerf,
  ),
  listed(
    'options',
    'Lists the options that every command takes',
    async () => (await import('./commands/options.js')).options,
  ),
  listed('version', 'Prints the version', async () => (await import('./commands/version.js')).version),
];
