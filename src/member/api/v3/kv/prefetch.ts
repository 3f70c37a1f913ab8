import type { RangeRun } from '../../../../store/mvcc/index.js';
import type { ReadContext } from '../context.js';

/** Returns true if the run's next records are being loaded from the disk, and then calls `resume` when they are there. */
export function waitsForDisk({ member }: ReadContext, run: RangeRun, resume: () => void): boolean {
  const loading = run.prefetch();
  void loading?.then((hasWaited) => {
    // Background work competes for the disk, and the latency of writes does not show that.
    if (hasWaited) member.maintenance?.pacing.noteDelay();
    resume();
  });
  return loading !== undefined;
}
