/**
 * The durations of a method's unary calls. Reading the clock twice would cost more than some calls do, so it
 * is read once per event-loop iteration. Calls that begin and end in one iteration share its duration evenly.
 */
import { BucketHistogram, exponentialBounds } from '../../../base/stdx/index.ts';

/** etcd's bounds. */
const CALL_SECONDS = exponentialBounds(0.001, 2, 14);
const WORK_SECONDS = exponentialBounds(0.0001, 2, 20);

/** The durations of either the successful or the failed calls. */
export class OutcomeTimes {
  /** The time from request to response. */
  readonly callSeconds = new BucketHistogram(CALL_SECONDS);
  /** The time spent working on the response, excluding earlier waits. */
  readonly workSeconds = new BucketHistogram(WORK_SECONDS);
  /** Calls that ended in this event-loop iteration: all of them, and those that also began in it. */
  #ended = 0;
  #cameAndEnded = 0;

  /**
   * Records a call that began `waitedMs` before this iteration. Returns whether it is the first to end in it.
   */
  note(waitedMs: number): boolean {
    if (waitedMs > 0) this.callSeconds.observe(waitedMs / 1000);
    else this.#cameAndEnded++;
    return this.#ended++ === 0;
  }

  /** Ends the event-loop iteration, and charges `shareSeconds` to each call that ended in it. */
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
