/** The metrics of the memory that a member's data needs, which etcd does not have. */
import { memoryNeededFor } from '../../../base/memory/index.ts';
import type { MemoryBudget } from '../../server/index.ts';
import type { Exposition } from './exposition.ts';

export function writeMemoryMetrics(out: Exposition, budget: MemoryBudget): void {
  const { dataBytes, usedBytes, limitBytes, memoryBytes, plan, reading } = budget;
  out.gauge(
    'quoin_data_memory_bytes',
    'The memory that keys, revisions and leases use, including the memory that deleting all keys would need.',
    dataBytes,
  );
  out.gauge(
    'quoin_data_memory_limit_bytes',
    'The value of quoin_data_memory_bytes above which a member raises NOSPACE or stops serving for lack of memory.',
    limitBytes,
  );
  out.gauge('quoin_watcher_memory_bytes', 'The memory that watchers use.', budget.watchers.watcherBytes);
  out.gauge(
    'quoin_connection_memory_bytes',
    'The memory that client connections and long-lived calls use.',
    budget.connectionBytes,
  );
  out.gauge(
    'quoin_memory_bytes',
    'The total memory available to the member, from which it derives its memory limits.',
    memoryBytes,
  );
  out.series(
    'quoin_memory_source',
    'gauge',
    'Where quoin_memory_bytes comes from: "flag", "cgroup", "parent-cgroup" or "machine".',
    reading === undefined ? [] : [[{ source: reading.source }, 1]],
  );
  out.gauge(
    'quoin_heap_limit_bytes',
    'The limit of the JavaScript heap, which is fixed at the start.',
    plan.heapBytes,
  );
  out.gauge(
    'quoin_heap_needed_bytes',
    'The size of the JavaScript heap that the member needs to hold its leases, watchers and connections without a warning.',
    budget.heapNeededBytes,
  );
  out.gauge(
    'quoin_memory_needed_bytes',
    'The memory that the member needs to hold its data, watchers and connections without a warning.',
    memoryNeededFor(usedBytes),
  );
}
