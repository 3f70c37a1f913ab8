/**
 * Spreads the compressed messages of all connections over event-loop iterations. One read from a socket can inflate to 60 MB,
 * and nothing else would run until all of that had been decoded.
 */
import type { Clock } from '../../../base/platform/index.ts';
import { INFLATED_BYTES_MIN, INFLATED_TURN_BYTES } from './limits.ts';

export class InflationTurns {
  readonly #clock: Clock;
  readonly #waiting = new Set<() => void>();
  #spentBytes = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get hasRoom(): boolean {
    return this.#spentBytes < INFLATED_TURN_BYTES;
  }

  spend(bytes: number): void {
    if (this.#spentBytes === 0) this.#clock.defer(() => this.#renew());
    this.#spentBytes += Math.max(bytes, INFLATED_BYTES_MIN);
  }

  /** Calls `next` in a later iteration whose budget is not used up. */
  wait(next: () => void): void {
    this.#waiting.add(next);
    this.spend(0);
  }

  cancel(next: () => void): void {
    this.#waiting.delete(next);
  }

  #renew(): void {
    // A large message also uses up the budget of the following iterations, because a concurrent request needs several
    // iterations to complete.
    this.#spentBytes = Math.max(0, this.#spentBytes - INFLATED_TURN_BYTES);
    if (this.#spentBytes > 0) this.#clock.defer(() => this.#renew());
    for (const next of this.#waiting) {
      if (!this.hasRoom) return;
      this.#waiting.delete(next);
      next();
    }
  }
}
