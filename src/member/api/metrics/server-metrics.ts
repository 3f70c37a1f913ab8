/** The member: its role, its proposals and reads, its health, its ids and version. */

import { RequestKind } from '../../../rpc/wire/index.ts';
import { alarmName } from '../../../store/state-machine/index.ts';
import type { ApplyCount, Member } from '../../server/index.ts';
import type { HealthCounters } from '../http/health-counters.ts';
import type { Exposition, Labels } from './exposition.ts';
import { writeHandoverMetrics } from './handover-metrics.ts';

/** etcd's names of the requests that go through the log; kinds of Quoin's own are named in the same manner. */
const OPERATION_NAMES: Readonly<Record<RequestKind, string>> = {
  [RequestKind.PUT]: 'Put',
  [RequestKind.DELETE_RANGE]: 'DeleteRange',
  [RequestKind.TXN]: 'Txn',
  [RequestKind.COMPACTION]: 'Compaction',
  [RequestKind.LEASE_GRANT]: 'LeaseGrant',
  [RequestKind.LEASE_REVOKE]: 'LeaseRevoke',
  [RequestKind.LEASE_CHECKPOINT]: 'LeaseCheckpoint',
  [RequestKind.LEASE_EXPIRE]: 'LeaseExpire',
  [RequestKind.ALARM]: 'Alarm',
  [RequestKind.MEMBER_ATTRIBUTES]: 'ClusterMemberAttrSet',
  [RequestKind.CLUSTER_VERSION]: 'ClusterVersionSet',
  [RequestKind.DOWNGRADE_TARGET]: 'DowngradeInfoSet',
  [RequestKind.STATE_HASH]: 'StateHash',
  [RequestKind.PROTOCOL_CHANGE]: 'ProtocolChange',
  [RequestKind.AUTH_ENABLE]: 'AuthEnable',
  [RequestKind.AUTH_DISABLE]: 'AuthDisable',
  [RequestKind.AUTHENTICATE]: 'Authenticate',
  [RequestKind.AUTH_USER_ADD]: 'AuthUserAdd',
  [RequestKind.AUTH_USER_DELETE]: 'AuthUserDelete',
  [RequestKind.AUTH_USER_CHANGE_PASSWORD]: 'AuthUserChangePassword',
  [RequestKind.AUTH_USER_GRANT_ROLE]: 'AuthUserGrantRole',
  [RequestKind.AUTH_USER_REVOKE_ROLE]: 'AuthUserRevokeRole',
  [RequestKind.AUTH_ROLE_ADD]: 'AuthRoleAdd',
  [RequestKind.AUTH_ROLE_DELETE]: 'AuthRoleDelete',
  [RequestKind.AUTH_ROLE_GRANT_PERMISSION]: 'AuthRoleGrantPermission',
  [RequestKind.AUTH_ROLE_REVOKE_PERMISSION]: 'AuthRoleRevokePermission',
};

const flag = (is: boolean): number => (is ? 1 : 0);

/** The stage of each feature gate and whether it is on, by name. */
export type FeatureGates = ReadonlyMap<string, { readonly stage: string; readonly isOn: boolean }>;

export function writeFeatureMetrics(out: Exposition, gates: FeatureGates): void {
  out.series(
    'etcd_server_feature_enabled',
    'gauge',
    'Feature gates as configured.',
    [...gates].map(([name, { stage, isOn }]) => [{ name, stage }, flag(isOn)]),
  );
}

export function writeServerMetrics(out: Exposition, member: Member, version: string): void {
  const { counters, machine } = member;
  out.gauge('etcd_server_has_leader', '1 if the member knows a leader, else 0.', flag(member.hasLeader));
  out.gauge('etcd_server_is_leader', '1 if the member is the leader, else 0.', flag(member.isLeader));
  out.gauge('etcd_server_is_learner', '1 if the member is a learner, else 0.', flag(member.isLearner));
  out.counter('etcd_server_leader_changes_seen_total', 'New leaders seen.', counters.leaderChanges);
  out.counter(
    'etcd_server_heartbeat_send_failures_total',
    'Heartbeats that this member sent late as the leader; it or its disk is overloaded.',
    counters.lateHeartbeats,
  );
  writeHandoverMetrics(out, member);
  writeProposals(out, member);
  out.counter(
    'etcd_server_slow_read_indexes_total',
    'Number of read index requests that were slow or timed out.',
    counters.slowReadIndexes,
  );
  out.counter(
    'etcd_server_read_indexes_failed_total',
    'Read indexes that were not confirmed.',
    counters.failedReadIndexes,
  );
  out.counter(
    'etcd_server_learner_promote_successes',
    'Learners that this member has made voters.',
    counters.promotedLearners,
  );
  out.series(
    'etcd_server_learner_promote_failures',
    'counter',
    'Number of failed learner promotions, by reason.',
    [...counters.refusedPromotions].map(([Reason, count]) => [{ Reason }, count]),
  );
  writeQuota(out, member);
  out.gauge(
    'etcd_debugging_auth_revision',
    'Revision of users, roles and permissions.',
    machine.auth.revision,
  );
  out.series(
    'etcd_debugging_server_alarms',
    'gauge',
    '1 for each alarm that is raised.',
    machine.alarms
      .list()
      .map(({ memberId, alarm }) => [{ alarm_type: alarmName(alarm), server_id: memberId.toString(16) }, 1]),
  );
  writeIdentity(out, member, version);
}

function writeQuota(out: Exposition, { storageChecks: { quota, judge }, machine }: Member): void {
  out.gauge('etcd_server_quota_backend_bytes', 'Backend quota in bytes.', quota.bytes);
  out.gauge('quoin_quota_used_bytes', 'The bytes that count towards the backend quota.', quota.measure());
  const reclaimable = quota.reclaimable(machine.store.historyBytes);
  out.series(
    'quoin_quota_reclaimable_bytes',
    'gauge',
    'An estimate of the part of quoin_quota_used_bytes that can be freed: by a compaction of all old revisions, and by a defragmentation after that compaction.',
    (['compaction', 'defragmentation'] as const).map((by) => [{ by }, reclaimable[by]]),
  );
  out.gauge(
    'quoin_disk_missing_bytes',
    'The additional free disk space that the member needs, if its disk is nearly full and the database file has outgrown the quota. Otherwise 0.',
    Math.ceil(judge?.missingDiskBytes ?? 0),
  );
}

function writeProposals(out: Exposition, member: Member): void {
  const { counters, machine } = member;
  out.gauge(
    'etcd_server_proposals_committed_total',
    'Index of the last committed entry.',
    member.commitIndex,
  );
  out.gauge('etcd_server_proposals_applied_total', 'Index of the last applied entry.', machine.appliedIndex);
  const { awaited, abandoned } = counters.openProposals();
  out.gauge('etcd_server_proposals_pending', 'Proposals that a caller waits for.', awaited);
  out.counter(
    'etcd_server_proposals_failed_total',
    'Proposals that timed out or were dropped, or whose callers gave up.',
    counters.failedProposals + abandoned,
  );
  out.counter(
    'quoin_server_proposals_repeated_total',
    'The number of proposals that were lost in a change of leader and were proposed again.',
    counters.repeatedProposals,
  );
  out.counter(
    'etcd_server_slow_apply_total',
    'Batches of entries that took longer to apply than expected.',
    counters.slowApplies,
  );
  out.histograms(
    'etcd_server_apply_duration_seconds',
    'Time to apply an entry, in seconds: the time of its batch divided by the entries in the batch.',
    [...counters.applies.all()].map((count) => [applyLabels(count), count.seconds]),
  );
}

function applyLabels({ kind, success }: ApplyCount): Labels {
  return { op: OPERATION_NAMES[kind], success: String(success), version: 'v3' };
}

function writeIdentity(out: Exposition, member: Member, version: string): void {
  const one = (name: string, help: string, labels: Labels): void =>
    out.series(name, 'gauge', help, [[labels, 1]]);
  one('etcd_server_id', "Always 1; the label is the member's ID.", {
    server_id: member.options.memberId.toString(16),
  });
  one('etcd_server_version', "Always 1; the label is the member's version.", { server_version: version });
  one('etcd_cluster_version', 'Always 1; the label is the cluster version.', {
    cluster_version: member.machine.version.orOf(version).replace(/\.\d+$/, ''),
  });
}

export function writeHealthMetrics(out: Exposition, counters: HealthCounters): void {
  out.counter('etcd_server_health_success', 'Number of successful /health checks.', counters.good);
  out.counter('etcd_server_health_failures', 'Number of failed /health checks.', counters.bad);
  const checks = [...counters.checks()];
  out.series(
    'etcd_server_healthcheck',
    'gauge',
    'Last result of each check of /livez and /readyz: 1 if good.',
    checks.map(({ name, type, isGood }) => [{ name, type }, flag(isGood)]),
  );
  out.series(
    'etcd_server_healthchecks_total',
    'counter',
    'Checks of /livez and /readyz by result.',
    checks.flatMap(({ name, type, good, bad }): [Labels, number][] => {
      const results: [Labels, number][] = [];
      if (good > 0) results.push([{ name, status: 'success', type }, good]);
      if (bad > 0) results.push([{ name, status: 'error', type }, bad]);
      return results;
    }),
  );
}
