/** The facts of a cluster that has nothing wrong, to be changed by one thing at a time. */
import type { EndpointFacts, Facts, MemberFacts } from '../../../../src/admin/doctor/facts.ts';
import { Metrics } from '../../../../src/admin/doctor/metrics/metrics.ts';
import { ResponseHeader, StatusResponse } from '../../../../src/rpc/wire/index.ts';

export const NOW_MS = Date.parse('2030-06-01T12:00:00Z');
const DAY_SECONDS = 86_400;
export const CLUSTER_ID = 0xcafen;

/** A member's counters after ten quiet days. */
const COUNTERS: Readonly<Record<string, number | string>> = {
  process_start_time_seconds: NOW_MS / 1000 - 10 * DAY_SECONDS,
  process_open_fds: 60,
  process_max_fds: 1024,
  etcd_server_leader_changes_seen_total: 2,
  etcd_server_quota_backend_bytes: 2 ** 31,
  'etcd_disk_wal_fsync_duration_seconds_bucket{le="0.008"}': 9990,
  'etcd_disk_wal_fsync_duration_seconds_bucket{le="0.512"}': 10_000,
  'etcd_disk_wal_fsync_duration_seconds_bucket{le="+Inf"}': 10_000,
  'etcd_disk_backend_commit_duration_seconds_bucket{le="0.016"}': 500,
  'etcd_disk_backend_commit_duration_seconds_bucket{le="1.024"}': 500,
  'etcd_disk_backend_commit_duration_seconds_bucket{le="+Inf"}': 500,
  'etcd_network_peer_round_trip_time_seconds_bucket{To="1",le="0.0004"}': 1000,
  'etcd_network_peer_round_trip_time_seconds_bucket{To="1",le="0.4096"}': 1000,
  'etcd_network_peer_round_trip_time_seconds_bucket{To="1",le="+Inf"}': 1000,
};

export function metricsWith(changes: Readonly<Record<string, number>> = {}): Metrics {
  const lines = Object.entries({ ...COUNTERS, ...changes }).map(([name, value]) => `${name} ${value}`);
  return new Metrics(lines.join('\n'));
}

export function statusWith(id: bigint, changes: Partial<StatusResponse> = {}): StatusResponse {
  return StatusResponse.create({
    header: ResponseHeader.create({ clusterId: CLUSTER_ID, memberId: id, revision: 5000, raftTerm: 3 }),
    version: '3.5.30',
    dbSize: 40_000_000,
    dbSizeInUse: 30_000_000,
    leader: 1n,
    raftTerm: 3,
    raftIndex: 7000,
    raftAppliedIndex: 7000,
    ...changes,
  });
}

export function endpointWith(endpoint: string, changes: Partial<EndpointFacts> = {}): EndpointFacts {
  return { endpoint, state: 'answers', problem: '', certificate: undefined, status: undefined, ...changes };
}

/** Members a, b, c, ... of ids 1, 2, 3, ..., on hosts of their own. */
export function memberWith(id: number, changes: Partial<MemberFacts> = {}): MemberFacts {
  const name = String.fromCharCode(96 + id);
  const url = `http://10.0.0.${id}:2379`;
  const status = statusWith(BigInt(id));
  return {
    id: BigInt(id),
    name,
    isLearner: false,
    peerUrls: [`http://10.0.0.${id}:2380`],
    clientUrls: [url],
    endpoints: [endpointWith(url, { status })],
    status,
    lag: 0,
    clockAheadMs: 40 * id,
    metrics: metricsWith(),
    flags: new Map([
      ['name', name],
      ['data-dir', '/data'],
    ]),
    hash: { hash: 1234, revision: 5000, compactRevision: 4000 },
    ...changes,
  };
}

/** A member that gives no sign. */
export function silentMember(id: number, state: EndpointFacts['state'] = 'closed'): MemberFacts {
  const url = `http://10.0.0.${id}:2379`;
  const unknown = {
    status: undefined,
    lag: undefined,
    clockAheadMs: undefined,
    metrics: undefined,
    flags: undefined,
    hash: undefined,
  };
  const problem = 'connect ECONNREFUSED';
  return memberWith(id, {
    ...unknown,
    endpoints: [endpointWith(url, { state, problem, failure: 'refused' })],
  });
}

export function factsOf(members: readonly MemberFacts[], changes: Partial<Facts> = {}): Facts {
  const endpoints = members.flatMap((member) => member.endpoints);
  return { nowMs: NOW_MS, endpoints, members, isAuthEnabled: false, ownCertificates: [], ...changes };
}
