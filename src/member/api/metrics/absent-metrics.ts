/** The etcd metrics that are always 0 in Quoin. */
import { BucketHistogram, exponentialBounds } from '../../../base/stdx/index.js';
import type { Exposition } from './exposition.js';

/** Bounds are those of etcd; nothing is ever counted. */
const nothing = (first: number, factor: number, count: number): BucketHistogram =>
  new BucketHistogram(exponentialBounds(first, factor, count));

/**
 * Writes the metrics that etcd always exports but Quoin has no separate equivalent of. They are 0, so that dashboards
 * and rules find them.
 */
export function writeAbsentMetrics(out: Exposition): void {
  const why = 'Always 0: Quoin has no equivalent.';
  for (const name of ['rebalance', 'spill']) {
    const metric = `etcd_debugging_disk_backend_commit_${name}_duration_seconds`;
    out.histogram(metric, why, nothing(0.001, 2, 14));
  }
  out.histogram('etcd_debugging_snap_save_marshalling_duration_seconds', why, nothing(0.001, 2, 14));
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
