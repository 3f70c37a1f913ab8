/**
 * Exponential backoff from {@link BACK_OFF_MS_MIN} up to a limit. Each delay is randomized between half and all of its
 * value, so that members that were disconnected together do not reconnect in lockstep.
 */
import type { Random } from '../../base/platform/index.ts';
import { BACK_OFF_MS_MIN } from './limits.ts';

export class ReconnectDelay {
  readonly #random: Random;
  readonly #msMax: number;
  #ms = BACK_OFF_MS_MIN;

  constructor(random: Random, msMax: number) {
    this.#random = random;
    this.#msMax = Math.max(msMax, BACK_OFF_MS_MIN);
  }

  reset(): void {
    this.#ms = BACK_OFF_MS_MIN;
  }

  /** Returns the next delay in milliseconds. */
  next(): number {
    const ms = this.#ms;
    this.#ms = Math.min(this.#msMax, 2 * ms);
    return ms * (0.5 + 0.5 * this.#random.float());
  }
}
