/** The etcd metrics that are always 0 in Quoin. */
import { BucketHistogram, exponentialBounds } from '../../../base/stdx/index.ts';
import type { Exposition } from './exposition.ts';

/** The bounds are those of etcd. Nothing is ever counted. */
const HISTOGRAMS = [
  'etcd_debugging_disk_backend_commit_rebalance_duration_seconds',
  'etcd_debugging_disk_backend_commit_spill_duration_seconds',
  'etcd_debugging_snap_save_marshalling_duration_seconds',
].map((name) => [name, new BucketHistogram(exponentialBounds(0.001, 2, 14))] as const);

/**
 * Writes the metrics that etcd always exports but Quoin has no separate equivalent of. They are 0, so that dashboards
 * and rules find them.
 */
export function writeAbsentMetrics(out: Exposition): void {
  const why = 'Always 0: Quoin has no equivalent.';
  for (const [name, histogram] of HISTOGRAMS) out.histogram(name, why, histogram);
  for (const name of ['expires_total', 'watch_requests_total'])
    out.counter(`etcd_debugging_store_${name}`, why, 0);
  out.gauge('etcd_debugging_store_watchers', why, 0);
  for (const name of [
    'cache_hits_total',
    'cache_keys_total',
    'cache_misses_total',
    'watchers_coalescing_total',
  ])
    out.gauge(`etcd_grpc_proxy_${name}`, why, 0);
  out.counter('etcd_grpc_proxy_events_coalescing_total', why, 0);
}
