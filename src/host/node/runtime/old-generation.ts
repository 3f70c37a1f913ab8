/**
 * Lets a small heap grow further between two markings. V8 allows it about 10 MiB, buffers included, so a
 * member under load marked its heap every 40,000 log entries (docs/decisions/0003-young-generation.md).
 */
import { constants, PerformanceObserver } from 'node:perf_hooks';
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { memoryBytes } from './memory-limit.js';
import { nodeOptions } from './node-options.js';

const ROOM_BYTES = 32 * 1024 * 1024;
/** With less memory than this, saving memory matters more than saving CPU time. */
const MEMORY_BYTES_MIN = 1024 ** 3;
/** Below the minimum, V8 allows as much growth by itself. It never allows more than the maximum. */
const PERCENT_MIN = 50;
const PERCENT_MAX = 300;

/** By how much a heap may grow before it is marked again; 0 leaves it to V8. */
export function growthPercent(heapBytes: number): number {
  const percent = Math.round((100 * ROOM_BYTES) / heapBytes);
  return percent < PERCENT_MIN ? 0 : Math.min(percent, PERCENT_MAX);
}

/** Takes effect for the life of the process, unless heap options were given at startup. */
export function widenOldGeneration(memory = memoryBytes()): void {
  if (memory < MEMORY_BYTES_MIN || /heap[-_]growing|old[-_]space/.test(nodeOptions())) return;
  const look = (): void => {
    setFlagsFromString(`--heap-growing-percent=${growthPercent(getHeapStatistics().used_heap_size)}`);
  };
  const collections = new PerformanceObserver((list) => {
    const entries = list.getEntries() as readonly { readonly detail?: { readonly kind?: number } }[];
    if (entries.some(({ detail }) => detail?.kind === constants.NODE_PERFORMANCE_GC_MAJOR)) look();
  });
  collections.observe({ entryTypes: ['gc'] });
  look();
}
