/** All metrics that a member exports on `/metrics`, under etcd's names. */
import type { AutomaticActions, Logins, Member } from '../../server/index.ts';
import type { Traffic } from '../fairness/traffic.ts';
import type { HealthCounters } from '../http/health-counters.ts';
import type { WatchTimes } from '../v3/watch/watch-times.ts';
import { writeAbsentMetrics } from './absent-metrics.ts';
import { writeActionMetrics } from './action-metrics.ts';
import type { CallMetrics } from './call-metrics.ts';
import type { Exposition } from './exposition.ts';
import { writeMemoryMetrics } from './memory-metrics.ts';
import { type MeasuredNetwork, writeNetworkMetrics } from './network-metrics.ts';
import {
  type FeatureGates,
  writeFeatureMetrics,
  writeHealthMetrics,
  writeServerMetrics,
} from './server-metrics.ts';
import {
  type MeasuredStorage,
  writeStorageMetrics,
  writeWatchMetrics,
  writeWatchTimes,
} from './storage-metrics.ts';
import { writeTrafficMetrics } from './traffic-metrics.ts';

export interface MeasuredMember {
  readonly member: Member;
  readonly actions: AutomaticActions;
  readonly storage: MeasuredStorage;
  readonly network: MeasuredNetwork;
  readonly calls: CallMetrics;
  readonly health: HealthCounters;
  readonly traffic: Traffic;
  readonly logins: Pick<Logins, 'tokenCount' | 'evictedCount'>;
  readonly watchTimes: WatchTimes;
  /** `X.Y.Z`. */
  readonly version: string;
  readonly featureGates: FeatureGates;
  readonly hasAutoCompaction: boolean;
  readonly settings: readonly { readonly flag: string; readonly value: string }[];
}

export function writeMemberMetrics(out: Exposition, measured: MeasuredMember): void {
  const { member, storage, network, calls, health, version } = measured;
  writeServerMetrics(out, member, version);
  writeFeatureMetrics(out, measured.featureGates);
  out.gauge(
    'quoin_auto_compaction_enabled',
    'Whether --auto-compaction-retention is set.',
    Number(measured.hasAutoCompaction),
  );
  out.series(
    'quoin_setting_info',
    'gauge',
    'Always 1; the labels are the name and the effective value of some settings that the members should share.',
    measured.settings.map(({ flag, value }) => [{ flag, value }, 1]),
  );
  writeHealthMetrics(out, health);
  writeStorageMetrics(out, member, storage);
  writeWatchMetrics(out, storage.watchable, calls.openCount('/etcdserverpb.Watch/Watch'));
  writeWatchTimes(out, measured.watchTimes);
  const self = member.options.memberId;
  const peers = member.machine.cluster.list().map(({ id }) => id);
  writeNetworkMetrics(
    out,
    network,
    self,
    peers.filter((id) => id !== self),
  );
  calls.write(out);
  writeActionMetrics(out, measured.actions);
  writeMemoryMetrics(out, member.storageChecks.memory);
  writeTrafficMetrics(out, measured.traffic);
  out.gauge(
    'quoin_auth_tokens',
    'The number of simple authentication tokens that the member holds, or of signed tokens (JWT) that it has cached.',
    measured.logins.tokenCount,
  );
  out.counter(
    'quoin_auth_tokens_evicted_total',
    'The number of simple tokens that were dropped before they expired, because they did not all fit into memory.',
    measured.logins.evictedCount,
  );
  if (out.wants('etcd_grpc_proxy_cache_hits_total')) writeAbsentMetrics(out);
}
