/** Runs the inspection calls in slices, one call at a time, so that together they take a fixed share of the member. */
import type { Clock } from '../../../base/platform/index.ts';
import { BUSY_FOR_MS, BUSY_REST_MS, BUSY_SLICE_MS, IDLE_SLICE_MS, RUNS_MAX } from './limits.ts';

/** Does a little work, and returns false when there is no more. */
export type Step = () => boolean;

export class Pacer {
  readonly #clock: Clock;
  readonly #activity: () => number;
  readonly #queue: Step[] = [];
  #isScheduled = false;
  #seenActivity = 0;
  #seenAt = Number.NEGATIVE_INFINITY;
  #busyUntil = 0;
  /** True if clients were active when the last slice began. */
  isBusy = false;

  /** `activity` returns a number that changes whenever a client reads or writes. */
  constructor(clock: Clock, activity: () => number) {
    this.#clock = clock;
    this.#activity = activity;
  }

  get isFull(): boolean {
    return this.#queue.length >= RUNS_MAX;
  }

  run(step: Step): void {
    this.#queue.push(step);
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#clock.defer(this.#slice);
  }

  readonly #slice = (): void => {
    const began = this.#clock.now();
    const isBusy = this.#isBusy(began);
    this.isBusy = isBusy;
    const endsAt = began + (isBusy ? BUSY_SLICE_MS : IDLE_SLICE_MS);
    const step = this.#queue.shift()!;
    let hasMore = step();
    while (hasMore && this.#clock.now() < endsAt) hasMore = step();
    if (hasMore) this.#queue.push(step);
    this.#isScheduled = this.#queue.length > 0;
    if (!this.#isScheduled) return;
    if (isBusy) this.#clock.setTimer(BUSY_REST_MS, this.#slice);
    else this.#clock.defer(this.#slice);
  };

  #isBusy(now: number): boolean {
    const activity = this.#activity();
    // A change since a reading long ago says nothing about the present.
    if (activity !== this.#seenActivity && now - this.#seenAt < BUSY_FOR_MS)
      this.#busyUntil = now + BUSY_FOR_MS;
    this.#seenActivity = activity;
    this.#seenAt = now;
    return now < this.#busyUntil;
  }
}
