/** Work on the store that pauses, so that other requests can run or a record can be loaded from the disk. */
import type { Loading } from '../../base/stdx/index.ts';

/**
 * It yields at the end of each slice, or yields the load that it needs. A caller that has waited for the load resumes it with
 * true. Otherwise it goes on, and waits for the disk on this thread.
 */
export type Slices<T> = Generator<Loading, T, boolean | undefined>;

/** The records of one request may not all fit into the page cache, so that each load evicts another. */
const LOAD_ROUNDS_MAX = 256;

/** Runs all slices without pausing. */
export function atOnce<T>(work: Slices<T>): T {
  for (;;) {
    const step = work.next();
    if (step.done === true) return step.value;
  }
}

/** Runs all slices without pausing, but gives the work up if it needs a load, and returns that. */
export function unlessLoading<T>(work: Slices<T>): T | Promise<void> {
  for (;;) {
    const step = work.next();
    if (step.done === true || step.value !== undefined) return step.value as T | Promise<void>;
  }
}

/** Pauses until `load` finds nothing missing. Returns false if the caller will not wait that long. */
export function* untilLoaded(load: () => Loading): Slices<boolean> {
  for (let rounds = 0; rounds < LOAD_ROUNDS_MAX; rounds++) {
    const loading = load();
    if (loading === undefined) return true;
    if ((yield loading) !== true) break;
  }
  return false;
}
