/** The metrics of fair sharing and of the memory for responses, which etcd does not have. */
import type { Traffic } from '../fairness/traffic.js';
import type { Exposition } from './exposition.js';

export function writeTrafficMetrics(
  out: Exposition,
  { shares, reads, writes, room, files, unsent, intake }: Traffic,
): void {
  out.series(
    'quoin_requests_waiting',
    'gauge',
    'The number of requests that wait for their turn to read or write, or for memory or disk.',
    [
      [{ for: 'disk' }, files?.waitingCount ?? 0],
      [{ for: 'memory' }, room.waitingCount + intake.waitingCount],
      [{ for: 'read' }, reads.waitingCount],
      [{ for: 'write' }, writes.waitingCount],
    ],
  );
  out.counter(
    'quoin_requests_delayed_total',
    'The total number of times that a request had to wait.',
    shares.delayedCount,
  );
  out.counter(
    'quoin_requests_refused_total',
    'The total number of requests refused by a queue or a rate limit.',
    shares.refusedCount,
  );
  out.gauge(
    'quoin_response_memory_bytes',
    'The bytes of responses that are being built or are unread.',
    room.usedBytes,
  );
  out.gauge('quoin_response_memory_limit_bytes', 'The limit of quoin_response_memory_bytes.', room.bytesMax);
  out.gauge(
    'quoin_response_file_bytes',
    'The bytes of responses that lie in temporary files.',
    files?.usedBytes ?? 0,
  );
  out.counter(
    'quoin_stalled_clients_closed_total',
    'The total number of connections closed to free the memory of unread responses.',
    unsent.evictedCount,
  );
}
