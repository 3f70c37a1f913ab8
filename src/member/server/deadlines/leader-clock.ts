/** What a follower knows of the monotonic clock of one term's leader. It never overestimates that clock. */
import { LEADER_RATE_MIN, TIMESTAMP_PERIOD_MS } from './limits.ts';

export class LeaderClock {
  readonly term: number;
  /** The best offset of the current period, and of the one before. A timestamp that was read late gives a lower one. */
  #offset = Number.NEGATIVE_INFINITY;
  #earlierOffset = Number.NEGATIVE_INFINITY;
  #periodBegan = Number.NEGATIVE_INFINITY;

  constructor(term: number) {
    this.term = term;
  }

  /** The leader's clock showed `timestamp` at some moment before this member's `now`. */
  note(timestamp: number, now: number): void {
    if (now - this.#periodBegan >= TIMESTAMP_PERIOD_MS) {
      this.#earlierOffset = this.#offset;
      this.#offset = Number.NEGATIVE_INFINITY;
      this.#periodBegan = now;
    }
    this.#offset = Math.max(this.#offset, timestamp - now * LEADER_RATE_MIN);
  }

  /** Returns a time that the leader's clock will have reached when this member's shows `time`. */
  timeAt(time: number): number {
    return Math.max(this.#offset, this.#earlierOffset) + time * LEADER_RATE_MIN;
  }
}
