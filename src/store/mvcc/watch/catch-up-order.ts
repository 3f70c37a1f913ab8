/**
 * Chooses the watcher at whose revision the next batch of a catch-up begins. Four lanes take turns, so that a watcher that is
 * a little behind never waits for those that are far behind:
 *
 * - Watchers within the event log are served in the order in which they have waited.
 * - One sweep reads the history from the oldest watcher on, and collects the others on its way. A watcher that arrives behind
 *   it waits for the next sweep, so any number of watchers costs about two readings of the history.
 * - The newest watcher in the history does not wait for a sweep that is still far away.
 * - Of those that the sweep has passed, one is served that has waited longest. A client that reads slowly drops out of every
 *   sweep, and would otherwise get one response from each.
 */
import { SWEEP_DISTANCE_FACTOR } from './limits.ts';
import type { Watcher } from './watcher.ts';

export class Lanes {
  #turn = 0;
  /** Where the sweep's last batch began, and the revision that was the newest when the sweep began. */
  #sweptFrom = 0;
  #sweepEnd = 0;

  /** `queue` is not empty, and begins with the watcher that has waited longest. The log begins at `firstLogged`. */
  pick(queue: ReadonlySet<Watcher>, firstLogged: number, revision: number): Watcher {
    let logged: Watcher | undefined;
    let oldest: Watcher | undefined;
    let newest: Watcher | undefined;
    let ahead: Watcher | undefined;
    let passed: Watcher | undefined;
    for (const watcher of queue) {
      const { next } = watcher;
      if (next >= firstLogged) {
        logged ??= watcher;
        continue;
      }
      if (oldest === undefined || next < oldest.next) oldest = watcher;
      if (newest === undefined || next > newest.next) newest = watcher;
      const isAhead = next > this.#sweptFrom && next <= this.#sweepEnd;
      if (next <= this.#sweptFrom) passed ??= watcher;
      if (isAhead && (ahead === undefined || next < ahead.next)) ahead = watcher;
    }
    if (oldest === undefined || newest === undefined) {
      this.#sweepEnd = 0;
      return logged!;
    }
    const swept = ahead ?? oldest;
    const end = Math.min(firstLogged, revision + 1);
    const isSweepFar = SWEEP_DISTANCE_FACTOR * (end - newest.next) < end - swept.next;
    const lanes = [logged, isSweepFar ? newest : undefined, ahead && passed, swept];
    do this.#turn = (this.#turn + 1) % lanes.length;
    while (lanes[this.#turn] === undefined);
    const picked = lanes[this.#turn]!;
    if (picked === swept) {
      if (ahead === undefined) this.#sweepEnd = revision;
      this.#sweptFrom = swept.next;
    }
    return picked;
  }
}
