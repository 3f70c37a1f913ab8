/**
 * Sets how far the heap grows between two markings. V8 allows a small heap about 10 MiB, buffers included, so a member under
 * load would mark it every 40,000 log entries. It allows a large one four times its size, whatever else is in the memory
 * (docs/decisions/0003-young-generation.md).
 */
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { onMajorCollection } from './collections.ts';
import { anonymousBytes } from './memory-limit.ts';
import { nodeOptions } from './node-options.ts';
import { promptCollection } from './spare-memory.ts';

/**
 * The headroom of the heap follows the load, so that the heap is marked about this often. A marking takes some 50 ms of
 * CPU time.
 */
const MARKING_INTERVAL_MS = 5000;
/** A semi-space and the buffers that are still young take about half of this. */
const ROOM_BYTES_MIN = 24 * 1024 * 1024;
/** V8 begins to mark after this many bytes of buffers in any case. */
const ROOM_BYTES_MAX = 64 * 1024 * 1024;
/** With less memory than this, saving memory matters more than saving CPU time, and the memory guard collects. */
const MEMORY_BYTES_MIN = 1024 ** 3;
/** Below the minimum, V8 allows as much growth by itself. It never allows more than the maximum. */
const PERCENT_MIN = 50;
const PERCENT_MAX = 300;
/** When memory is short, the heap may grow into half of what is free, within these limits. */
const SHORT_PERCENT_MIN = 5;
const SHORT_PERCENT_MAX = 50;

/** The next headroom, if the last one was used up in this time. */
export function roomAfter(roomBytes: number, tookMs: number): number {
  return Math.max(
    ROOM_BYTES_MIN,
    Math.min(ROOM_BYTES_MAX, roomBytes * Math.sqrt(MARKING_INTERVAL_MS / tookMs)),
  );
}

/** By how much a heap may grow before it is marked again; 0 leaves it to V8. */
export function growthPercent(heapBytes: number, freeBytes: number, roomBytes: number): number {
  const fitting = Math.floor((100 * freeBytes) / 2 / heapBytes);
  if (fitting < PERCENT_MAX) return Math.max(SHORT_PERCENT_MIN, Math.min(SHORT_PERCENT_MAX, fitting));
  const percent = Math.round((100 * roomBytes) / heapBytes);
  return percent < PERCENT_MIN ? 0 : Math.min(percent, PERCENT_MAX);
}

/** Takes effect for the life of the process, unless the growth was set at startup. */
export function paceOldGeneration(memoryBytes: () => number): void {
  if (/heap[-_]growing/.test(nodeOptions())) return;
  let percent = 0;
  let roomBytes = ROOM_BYTES_MIN;
  let markedAt = 0;
  let burstEnd: NodeJS.Timeout | undefined;
  const look = (): void => {
    const memory = memoryBytes();
    const heapBytes = getHeapStatistics().used_heap_size;
    const wanted =
      memory < MEMORY_BYTES_MIN ? 0 : growthPercent(heapBytes, memory - anonymousBytes(), roomBytes);
    if (wanted !== percent) setFlagsFromString(`--heap-growing-percent=${wanted}`);
    percent = wanted;
  };
  // V8 sets its limit only after a marking, so a light load would slowly fill the headroom of the burst before it.
  const endBurst = (): void => {
    roomBytes = ROOM_BYTES_MIN;
    look();
    promptCollection();
  };
  onMajorCollection(() => {
    const now = performance.now();
    const givenBytes = roomBytes;
    roomBytes = roomAfter(roomBytes, now - markedAt);
    markedAt = now;
    look();
    clearTimeout(burstEnd);
    if (percent > 0 && Math.max(roomBytes, givenBytes) > ROOM_BYTES_MIN)
      burstEnd = setTimeout(endBurst, 2 * MARKING_INTERVAL_MS).unref();
  });
  look();
}
