import type { Clock, Timer } from '../../../base/platform/index.ts';
import type { StateHash } from '../../../rpc/wire/index.ts';
import type { HashKvRun } from '../../../store/mvcc/index.ts';
import { COMPARISON_PAUSE_MS, COMPARISON_RECORDS } from '../limits.ts';
import { workForSlice } from './time-slice.ts';

/** Computes a HashKV in slices. `done` receives the hash, or an error if the revision cannot be read. */
export function hashInSlices(
  { clock, isStopped }: { readonly clock: Clock; readonly isStopped?: () => boolean },
  run: HashKvRun,
  done: (result: StateHash | Exclude<HashKvRun['status'], 'ok'> | 'stopped') => void,
  pauseMs = COMPARISON_PAUSE_MS,
): Timer {
  const work = (): void => {
    if (isStopped?.() === true) return done('stopped');
    const rest = workForSlice(clock, COMPARISON_RECORDS, (records) => !run.step(records));
    if (rest === true) return goOn(pauseMs);
    if (rest !== false) return void rest.then(() => goOn(0));
    const { status, hashRevision: revision, compactRevision, hash } = run;
    done(status === 'ok' ? { revision, compactRevision, hash } : status);
  };
  let timer: Timer | undefined = clock.setTimer(0, work);
  const goOn = (ms: number): void => {
    timer &&= clock.setTimer(ms, work);
  };
  const cancel = (): void => {
    timer?.cancel();
    timer = undefined;
  };
  return { cancel };
}
