import type { Clock } from '../../../base/platform/index.js';
import { RECORDS_PER_STEP, RECORDS_SLICE_MS } from '../limits.js';

/**
 * Processes about `recordsMax` records in small steps, and stops early if they are slow, because reading uncached pages
 * blocks the event loop. `step` receives its share of the records. Both `step` and this function return whether work
 * remains.
 */
export function workForSlice(clock: Clock, recordsMax: number, step: (records: number) => boolean): boolean {
  const began = clock.now();
  for (let left = recordsMax; left > 0; left -= RECORDS_PER_STEP) {
    if (!step(Math.min(left, RECORDS_PER_STEP))) return false;
    if (clock.now() - began >= RECORDS_SLICE_MS) return true;
  }
  return true;
}
