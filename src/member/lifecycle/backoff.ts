/** Makes the pause before an automatic action grow while the action repeats. */
import type { Clock } from '../../base/platform/index.ts';
import { assert } from '../../base/stdx/index.ts';
import { REPETITION_MS } from './limits.ts';

export class Backoff {
  readonly #clock: Pick<Clock, 'now'>;
  readonly #firstMs: number;
  readonly #msMax: number;
  #count = 0;
  #notedAt = Number.NEGATIVE_INFINITY;

  constructor(clock: Pick<Clock, 'now'>, firstMs: number, msMax: number) {
    assert(
      firstMs > 0 && msMax < REPETITION_MS,
      'a pause is shorter than the time after which it is forgotten',
    );
    this.#clock = clock;
    this.#firstMs = firstMs;
    this.#msMax = msMax;
  }

  /** How often the action was taken in short succession. */
  get count(): number {
    return this.#clock.now() - this.#notedAt < REPETITION_MS ? this.#count : 0;
  }

  /** The pause before the next action. The first needs none. */
  get pauseMs(): number {
    const { count } = this;
    return count === 0 ? 0 : Math.min(this.#firstMs * 2 ** (count - 1), this.#msMax);
  }

  /** True if the pause since the last action is over. */
  get isDue(): boolean {
    return this.#clock.now() >= this.#notedAt + this.pauseMs;
  }

  note(): void {
    this.#count = this.count + 1;
    this.#notedAt = this.#clock.now();
  }
}
