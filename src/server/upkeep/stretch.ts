import type { Clock } from '../../platform/index.js';
import { RECORDS_PER_STEP, RECORDS_STRETCH_MS } from '../limits.js';

/**
 * Does about `recordsMax` records' worth of work in small steps, and less if they take long: what is in no memory is read from
 * the disk meanwhile, and everybody waits. `step` is given its share of the records, and returns whether there is more to do; so does this.
 */
export function workAtStretch(clock: Clock, recordsMax: number, step: (records: number) => boolean): boolean {
  const began = clock.now();
  for (let left = recordsMax; left > 0; left -= RECORDS_PER_STEP) {
    if (!step(Math.min(left, RECORDS_PER_STEP))) return false;
    if (clock.now() - began >= RECORDS_STRETCH_MS) return true;
  }
  return true;
}
