/**
 * Chooses the threads on which V8 marks the heap. While its helper threads mark, they delay several times as many requests as small
 * steps of the main thread do. So they are used only if the main thread would have much to mark
 * (docs/decisions/0003-young-generation.md).
 */
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { exposeGc, onMajorCollection } from './collections.js';
import { nodeOptions } from './node-options.js';

/** Markings this far apart are rare, and those that are this close are frequent. Between the two, nothing changes. */
const RARE_MS = 10_000;
const FREQUENT_MS = 2500;
const SMALL_HEAP_BYTES = 48 * 2 ** 20;
const LARGE_HEAP_BYTES = 64 * 2 ** 20;

/** `intervalMs` is the time between the last two markings. */
export function needsHelpers(hasHelpers: boolean, intervalMs: number, heapBytes: number): boolean {
  return hasHelpers
    ? intervalMs < RARE_MS || heapBytes > SMALL_HEAP_BYTES
    : intervalMs < FREQUENT_MS || heapBytes > LARGE_HEAP_BYTES;
}

/** Takes effect for the life of the process, unless an option of Node.js has made the choice. */
export function chooseMarkingThreads(now = (): number => performance.now()): void {
  if (/concurrent[-_]marking|single[-_]threaded/.test(nodeOptions())) return;
  let hasHelpers = true;
  let markedAt: number | undefined;
  onMajorCollection(() => {
    const intervalMs = markedAt === undefined ? undefined : now() - markedAt;
    markedAt = now();
    if (intervalMs === undefined) return;
    if (needsHelpers(hasHelpers, intervalMs, getHeapStatistics().used_heap_size) === hasHelpers) return;
    hasHelpers = !hasHelpers;
    // V8 reads the flag throughout a marking, so it must change when none is in progress.
    exposeGc()();
    setFlagsFromString(hasHelpers ? '--concurrent-marking' : '--no-concurrent-marking');
    // That collection says nothing about the load.
    markedAt = undefined;
  });
}
