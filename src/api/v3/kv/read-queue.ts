/**
 * Budgets the reads in each event-loop iteration, so that a put, a heartbeat or a watch never waits more than a few
 * milliseconds for them. Reads are served as they arrive until the budget is spent, and further ones wait for the next
 * iteration. A long read continues with one slice per iteration.
 */
import type { Clock } from '../../../platform/index.js';
import { READ_COST_COUNTED, SLICES_IN_A_ROW, TURN_COST_MAX } from '../limits.js';

/** The rest of a long read. */
export interface LongRead {
  /** Runs a slice. Returns false when the read is finished or will reschedule itself. */
  step(): boolean;
}

export class ReadQueue {
  readonly #clock: Clock;
  /** The cost spent in this iteration, in response bytes or the equivalent work. */
  #cost = 0;
  #isScheduled = false;
  #postponed: (() => void)[] = [];
  #long: LongRead[] = [];
  /** The consecutive slices that the first long read has had. */
  #slices = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** True if a read must wait for another event-loop iteration. */
  get isTurnOver(): boolean {
    return this.#cost >= TURN_COST_MAX || this.#postponed.length > 0;
  }

  /** Charges a response to this iteration's budget. */
  spend(cost: number): void {
    if (cost < READ_COST_COUNTED) return;
    this.#cost += cost;
    this.#schedule();
  }

  /** Calls `read` in a later event-loop iteration, in order of arrival. */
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

  /** Long reads run one at a time, so that few hold memory. A very long one occasionally lets others pass. */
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
