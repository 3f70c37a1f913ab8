/** The metrics of the memory that a member's data needs, which etcd does not have. */
import { type MemoryBudget, memoryNeededFor } from '../../server/index.js';
import type { Exposition } from './exposition.js';

export function writeMemoryMetrics(
  out: Exposition,
  { dataBytes, usedBytes, limitBytes, memoryBytes }: MemoryBudget,
): void {
  out.gauge(
    'quoin_data_memory_bytes',
    'The memory of keys, revisions and leases, with the room to delete all keys.',
    dataBytes,
  );
  out.gauge(
    'quoin_data_memory_limit_bytes',
    'The value of quoin_data_memory_bytes above which a voter raises NOSPACE.',
    limitBytes,
  );
  out.gauge('quoin_watcher_memory_bytes', 'The memory of the watchers.', usedBytes - dataBytes);
  out.gauge('quoin_memory_bytes', 'The memory of the container, or else of the machine.', memoryBytes);
  out.gauge(
    'quoin_memory_needed_bytes',
    'The memory with which the member would hold its data and watchers without a warning.',
    memoryNeededFor(usedBytes),
  );
}
