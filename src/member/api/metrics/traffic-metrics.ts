/** The metrics of fair sharing and of the memory for responses, which etcd does not have. */
import { REFUSAL_REASONS, type RefusalReason, type Refusals } from '../../../base/platform/index.ts';
import type { Traffic } from '../fairness/traffic.ts';
import type { Exposition } from './exposition.ts';

export function writeRefusalMetrics(out: Exposition, { totals }: Refusals): void {
  // Every reason is listed from the start, or Prometheus would not see its first increase.
  const reasons = Object.keys(REFUSAL_REASONS) as RefusalReason[];
  out.counter(
    'quoin_requests_refused_total',
    'The total number of requests and connections refused for overload.',
    [...totals.values()].reduce((sum, { count }) => sum + count, 0),
  );
  out.series(
    'quoin_refusals_total',
    'counter',
    'The total number of requests and connections refused for overload, by reason.',
    reasons.map((reason) => [{ reason }, totals.get(reason)?.count ?? 0]),
  );
  out.series(
    'quoin_refusal_last_timestamp_seconds',
    'gauge',
    'The Unix time of the last refusal for this reason, or 0 if there was none.',
    reasons.map((reason) => [{ reason }, (totals.get(reason)?.lastWallTime ?? 0) / 1000]),
  );
}

export function writeTrafficMetrics(
  out: Exposition,
  { shares, reads, writes, responses, files, unsent, intake, refusals }: Traffic,
): void {
  out.series(
    'quoin_requests_waiting',
    'gauge',
    'The number of requests that are waiting for their turn to read or write, or for memory or disk space.',
    [
      [{ for: 'disk' }, files?.waitingCount ?? 0],
      [{ for: 'memory' }, responses.waitingCount + intake.waitingCount],
      [{ for: 'read' }, reads.waitingCount],
      [{ for: 'write' }, writes.waitingCount],
    ],
  );
  out.counter(
    'quoin_requests_delayed_total',
    'The total number of times that a request had to wait.',
    shares.delayedCount,
  );
  writeRefusalMetrics(out, refusals);
  out.gauge(
    'quoin_response_memory_bytes',
    'The bytes of responses that are being built, or that clients have not read yet.',
    responses.usedBytes,
  );
  out.gauge(
    'quoin_response_memory_limit_bytes',
    'The limit of quoin_response_memory_bytes.',
    responses.bytesMax,
  );
  out.gauge(
    'quoin_response_file_bytes',
    'The bytes of responses that are stored in temporary files.',
    files?.usedBytes ?? 0,
  );
  out.counter(
    'quoin_stalled_clients_closed_total',
    'The total number of connections closed to free the memory of unread responses.',
    unsent.evictedCount,
  );
}
