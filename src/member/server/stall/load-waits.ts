/** Waits for a load from the database's disk (docs/decisions/0027-cold-pages.md). */
import type { Clock, Timer } from '../../../base/platform/index.ts';
import type { Store } from '../../../store/mvcc/index.ts';
import { HUNG_LOAD_MS } from './limits.ts';

type Loader = Pick<Store, 'loadingMs'>;

/** `next` runs in a turn of the clock, so that what it throws is handled like the errors of all other work. */
export function afterLoad(clock: Pick<Clock, 'defer'>, loading: Promise<void>, next: () => void): void {
  void loading.then(() => clock.defer(next));
}

/** A disk that is merely slow ends a load now and then. */
export function isHung(store: Loader): boolean {
  return store.loadingMs >= HUNG_LOAD_MS;
}

/** Calls `onHung` if the disk hangs, or has hung already, before the load has ended. */
export function whenHung(clock: Clock, store: Loader, loading: Promise<void>, onHung: () => void): void {
  if (isHung(store)) return onHung();
  let timer: Timer;
  let isLoaded = false;
  // After a pause of the process, timers run before the loads that have ended meanwhile are reported.
  const arm = (): void => {
    timer = clock.setTimer(Math.max(1, Math.ceil(HUNG_LOAD_MS - store.loadingMs)), () => clock.defer(check));
  };
  const check = (): void => {
    if (isLoaded) return;
    if (isHung(store)) onHung();
    else arm();
  };
  arm();
  void loading.then(() => {
    isLoaded = true;
    timer.cancel();
  });
}
