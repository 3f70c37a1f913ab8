/** Runs a background task in one slice per event-loop iteration, with the rests that its pace asks for. */
import type { Clock } from '../../../base/platform/index.ts';
import type { Pace } from './pacing.ts';

export class BackgroundWork {
  readonly #clock: Clock;
  readonly #pace: Pace;
  /** The time worked that the pace does not know of yet. */
  #workedMs = 0;

  constructor(clock: Clock, pace: Pace) {
    this.#clock = clock;
    this.#pace = pace;
  }

  /** Calls `slice` once, after the pending events and, unless it is urgent, after any rest that is due. */
  run(slice: () => void, isUrgent = false): void {
    const timed = (): void => {
      const began = this.#clock.now();
      slice();
      // The slice's output is sent at the end of the event-loop iteration, and that time counts too.
      this.#clock.defer(() => {
        this.#workedMs += this.#clock.now() - began;
      });
    };
    const restMs = this.#pace(this.#workedMs);
    this.#workedMs = 0;
    if (restMs === 0 || isUrgent) this.#clock.defer(timed);
    else this.#clock.setTimer(restMs, timed);
  }
}
