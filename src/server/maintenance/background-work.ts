/**
 * Runs low-priority work, such as catching up slow watchers, in one slice per event-loop iteration. While writes are
 * pending, it pauses after it has run for a while. A write takes several iterations to complete and would otherwise be
 * delayed by a slice in each.
 */
import type { Clock } from '../../platform/index.js';
import { BACKGROUND_REST_FACTOR, BACKGROUND_REST_MS_MAX, BACKGROUND_SLICE_MS } from '../limits.js';

export class BackgroundWork {
  readonly #clock: Clock;
  readonly #pendingProposals: () => number;
  /** The time worked since the last pause. */
  #workedMs = 0;

  /** `pendingProposals` returns the number of client requests that have no response yet. */
  constructor(clock: Clock, pendingProposals: () => number) {
    this.#clock = clock;
    this.#pendingProposals = pendingProposals;
  }

  /** Calls `slice` once, after the pending events and, unless it is urgent, after any pause that is due. */
  run(slice: () => void, isUrgent = false): void {
    const timed = (): void => {
      const began = this.#clock.now();
      slice();
      // The slice's output is sent at the end of the event-loop iteration, and that time counts too.
      this.#clock.defer(() => {
        this.#workedMs += this.#clock.now() - began;
      });
    };
    const restMs = this.#takeRestMs();
    if (restMs === 0 || isUrgent) this.#clock.defer(timed);
    else this.#clock.setTimer(restMs, timed);
  }

  #takeRestMs(): number {
    if (this.#workedMs < BACKGROUND_SLICE_MS) return 0;
    const restMs = Math.min(this.#workedMs * BACKGROUND_REST_FACTOR, BACKGROUND_REST_MS_MAX);
    this.#workedMs = 0;
    return this.#pendingProposals() > 0 ? restMs : 0;
  }
}
