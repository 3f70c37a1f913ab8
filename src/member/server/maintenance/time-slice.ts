import type { Clock } from '../../../base/platform/index.ts';
import { attempt } from '../../../base/stdx/index.ts';
import { RECORDS_PER_STEP, RECORDS_SLICE_MS } from '../limits.ts';

/**
 * Processes about `recordsMax` records in small steps, and stops early if they are slow. `step` receives its share of the
 * records, and may be interrupted. Both `step` and this function return whether work remains, and this one may instead return the
 * load that the rest needs.
 */
export function workForSlice(
  clock: Clock,
  recordsMax: number,
  step: (records: number) => boolean,
): boolean | Promise<void> {
  const began = clock.now();
  let hasMore = true;
  const loading = attempt(() => {
    for (let left = recordsMax; left > 0 && hasMore; left -= RECORDS_PER_STEP) {
      hasMore = step(Math.min(left, RECORDS_PER_STEP));
      if (clock.now() - began >= RECORDS_SLICE_MS) break;
    }
  });
  return loading ?? hasMore;
}
