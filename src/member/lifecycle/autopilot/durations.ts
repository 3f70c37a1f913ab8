/** Measures for how long a condition has held for each member, over consecutive observations. */
import type { Clock } from '../../../base/platform/index.ts';

export class Durations {
  readonly #clock: Clock;
  #since = new Map<bigint, number>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Notes the members for which the condition holds now, and forgets all others. */
  observe(members: readonly { readonly id: bigint }[]): void {
    const now = this.#clock.now();
    this.#since = new Map(members.map(({ id }) => [id, this.#since.get(id) ?? now]));
  }

  msOf(id: bigint): number {
    const now = this.#clock.now();
    return now - (this.#since.get(id) ?? now);
  }
}
