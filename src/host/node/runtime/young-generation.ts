/**
 * Keeps V8's young generation small: halves of 8 MiB instead of 16 to 64. With large ones a small heap is marked again and again,
 * which costs more than the scavenges that are saved (docs/decisions/0003-young-generation.md).
 *
 * A process cannot give itself the option `--max-semi-space-size`, but may say by which factor a half grows the next time.
 */
import { type PerformanceEntry, PerformanceObserver } from 'node:perf_hooks';
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';
import { nodeOptions } from './node-options.ts';

const GROW = '--semi-space-growth-factor=2';
const STAY = '--semi-space-growth-factor=1';

/** Fewer collections than this in a second cost next to nothing, so a larger young generation would only take memory. */
const FREQUENT_COUNT = 20;

/** The size of one of the two halves. The size of the whole would mislead: V8 gives the empty half back at times. */
export function youngHalfBytes(): number {
  const space = getHeapSpaceStatistics().find(({ space_name }) => space_name === 'new_space');
  const usable = (space?.space_used_size ?? 0) + (space?.space_available_size ?? 0);
  // Pages have headers.
  return 2 ** Math.round(Math.log2(usable));
}

/**
 * Lets each half grow to `bytes` while collections are frequent, and further only within one event-loop iteration. A size given at startup
 * is left alone.
 */
export function boundYoungGeneration(bytes: () => number): void {
  setFlagsFromString(GROW);
  if (/semi[-_]space/.test(nodeOptions())) return;
  let mayGrow = true;
  let halfBytes = 0;
  /** When the latest collections at that size began. */
  let times: number[] = [];
  // V8 also shrinks it when little happens, so that it may have to grow again.
  const look = (collections: readonly PerformanceEntry[]): void => {
    if (youngHalfBytes() !== halfBytes) [times, halfBytes] = [[], youngHalfBytes()];
    times = [...times, ...collections.map(({ startTime }) => startTime)].slice(-FREQUENT_COUNT);
    const areFrequent = times.length === FREQUENT_COUNT && times.at(-1)! - times[0]! < 1000;
    const shouldGrow = areFrequent && halfBytes < bytes();
    if (shouldGrow === mayGrow) return;
    mayGrow = shouldGrow;
    setFlagsFromString(shouldGrow ? GROW : STAY);
  };
  new PerformanceObserver((list) => look(list.getEntries())).observe({ entryTypes: ['gc'] });
  look([]);
}
