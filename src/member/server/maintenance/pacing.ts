/**
 * The one rule for background work (decision 2). It runs at full speed until it delays clients. Each delayed request then
 * halves the share of time that a task may take, down to a guaranteed minimum, and the share recovers within a second.
 *
 * A write counts as delayed if background work ran during it, and it took much longer than writes do without such work. One
 * write at a time is measured, from the append to the apply, so it does not matter which member its client uses.
 */
import type { Clock } from '../../../base/platform/index.ts';
import {
  BACKGROUND_RECOVERY_MS,
  BACKGROUND_REST_MS_MAX,
  BACKGROUND_SHARE_MIN,
  DELAYED_WRITE_FACTOR,
  DELAYED_WRITE_MS_MIN,
  USUAL_WRITE_WEIGHT,
} from '../limits.ts';

/** Takes the time that a task has worked since its last call, and returns how long it must rest now. */
export type Pace = (workedMs: number) => number;

/** A shorter rest is carried over, because a timer would make it longer. */
const REST_MS_MIN = 1;

export class Pacing {
  readonly #clock: Clock;
  /** The share as it was last cut, and when that was. */
  #cutShare = 1;
  #cutAt = 0;
  /** The average latency of writes without background work. */
  #usualMs: number | undefined;
  /** The write that is being measured, or 0. */
  #index = 0;
  #appendedAt = 0;
  #hasWorked = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** The share of time that each task may take now. */
  get share(): number {
    return Math.min(1, this.#cutShare + (this.#clock.now() - this.#cutAt) / BACKGROUND_RECOVERY_MS);
  }

  /** Each task has a pace of its own, so that none can take another's share. */
  newPace(): Pace {
    let owedMs = 0;
    return (workedMs) => {
      this.#hasWorked = true;
      owedMs += workedMs * (1 / this.share - 1);
      if (owedMs < REST_MS_MIN) return 0;
      const restMs = Math.min(owedMs, BACKGROUND_REST_MS_MAX);
      owedMs = 0;
      return restMs;
    };
  }

  noteAppended(index: number): void {
    if (this.#index !== 0) return;
    this.#index = index;
    this.#appendedAt = this.#clock.now();
    this.#hasWorked = false;
  }

  /** A write that waits for a quorum counts only once it is applied, because it may be waiting for a snapshot. */
  noteApplied(index: number): void {
    if (this.#index === 0 || index < this.#index) return;
    this.#index = 0;
    const tookMs = this.#clock.now() - this.#appendedAt;
    const usualMs = this.#usualMs ?? (this.#hasWorked ? 0 : tookMs);
    const limitMs = DELAYED_WRITE_FACTOR * usualMs + DELAYED_WRITE_MS_MIN;
    // An election must not pass for the usual latency.
    if (!this.#hasWorked || tookMs < usualMs)
      this.#usualMs = usualMs + USUAL_WRITE_WEIGHT * (Math.min(tookMs, limitMs) - usualMs);
    else if (tookMs > limitMs) this.noteDelay();
  }

  /** A client's request was delayed. */
  noteDelay(): void {
    this.#cutShare = Math.max(BACKGROUND_SHARE_MIN, this.share / 2);
    this.#cutAt = this.#clock.now();
  }
}
