/**
 * Shares out the turns of the event loop among reads, so that a put, a heartbeat or a watch never waits for more than a few
 * milliseconds of them. Reads are answered as they come until a turn has done its share; further ones wait for the next.
 * One that turns out to be long goes on in slices, a slice a turn.
 */
import type { Clock } from '../../../platform/index.js';
import { READ_COST_COUNTED, SLICES_IN_A_ROW, TURN_COST_MAX } from '../limits.js';

/** The rest of a long read. */
export interface LongRead {
  /** Does a slice; false when it is over, or will come back by itself. */
  step(): boolean;
}

export class ReadQueue {
  readonly #clock: Clock;
  /** In bytes of answers, or what takes as long. */
  #cost = 0;
  #isScheduled = false;
  #postponed: (() => void)[] = [];
  #long: LongRead[] = [];
  /** Slices that the first of them has had in a row. */
  #slices = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** True if a read has to wait for another turn. */
  get isTurnOver(): boolean {
    return this.#cost >= TURN_COST_MAX || this.#postponed.length > 0;
  }

  /** Counts an answer that was given in this turn. */
  spend(cost: number): void {
    if (cost < READ_COST_COUNTED) return;
    this.#cost += cost;
    this.#schedule();
  }

  /** Calls `read` in one of the next turns, in the order of coming. */
  postpone(read: () => void): void {
    this.#postponed.push(read);
    this.#schedule();
  }

  add(read: LongRead): void {
    this.#long.push(read);
    this.#schedule();
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#clock.defer(this.#turn);
  }

  readonly #turn = (): void => {
    this.#isScheduled = false;
    this.#cost = 0;
    const postponed = this.#postponed;
    let next = 0;
    while (next < postponed.length && this.#cost < TURN_COST_MAX) postponed[next++]!();
    if (next > 0) this.#postponed = postponed.slice(next);
    this.#slice();
    if (this.#postponed.length > 0 || this.#long.length > 0) this.#schedule();
  };

  /** One after the other, so that few are half done and hold memory; but a very long one lets others pass now and then. */
  #slice(): void {
    const read = this.#long[0];
    if (read === undefined) return;
    const goesOn = read.step();
    if (goesOn && ++this.#slices < SLICES_IN_A_ROW) return;
    this.#slices = 0;
    this.#long.shift();
    if (goesOn) this.#long.push(read);
  }
}
