/**
 * How long the unary calls of a method took. A look at the clock at both ends would cost more than some calls do, so it is
 * looked at once in a turn of the event loop, and calls that are answered in the turn in which they came get even shares of
 * it.
 */
import { BucketHistogram, exponentialBounds } from '../../stdx/index.js';

/** etcd's bounds. */
const CALL_SECONDS = exponentialBounds(0.001, 2, 14);
const WORK_SECONDS = exponentialBounds(0.0001, 2, 20);

/** Of the calls that were answered, or of those that were refused. */
export class OutcomeTimes {
  /** From the request to the answer. */
  readonly callSeconds = new BucketHistogram(CALL_SECONDS);
  /** The work on the answer, without what it waited for before. */
  readonly workSeconds = new BucketHistogram(WORK_SECONDS);
  /** Calls that ended in the present turn: all, and those that came in it. */
  #ended = 0;
  #cameAndEnded = 0;

  /** A call has ended that came so long before this turn. Returns whether it is the first one of the turn. */
  note(waitedMs: number): boolean {
    if (waitedMs > 0) this.callSeconds.observe(waitedMs / 1000);
    else this.#cameAndEnded++;
    return this.#ended++ === 0;
  }

  /** The turn is over; each call that ended in it took such a share. */
  endTurn(shareSeconds: number): void {
    if (this.#cameAndEnded > 0) this.callSeconds.observe(shareSeconds, this.#cameAndEnded);
    this.workSeconds.observe(shareSeconds, this.#ended);
    this.#ended = 0;
    this.#cameAndEnded = 0;
  }

  /** A call that was timed by itself. */
  observe(seconds: number): void {
    this.callSeconds.observe(seconds);
    this.workSeconds.observe(seconds);
  }
}

export class CallTimes {
  /** Slow ones are logged as slow reads. */
  readonly isRange: boolean;
  readonly answered = new OutcomeTimes();
  readonly refused = new OutcomeTimes();

  constructor(path = '') {
    this.isRange = path.endsWith('/Range');
  }

  of(code: number): OutcomeTimes {
    return code === 0 ? this.answered : this.refused;
  }
}
