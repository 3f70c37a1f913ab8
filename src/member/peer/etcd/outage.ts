/**
 * The time after a peer has stopped reading the stream that carries bound proposals. The peer may have died, so a proposal
 * that is posted instead would have an unknown outcome. Proposals therefore wait until the peer has responded again.
 */
import { assert } from '../../../base/stdx/index.ts';

export class Outage {
  readonly closedAt: number;
  #peer: 'unknown' | 'asked' | 'reached' = 'unknown';

  constructor(closedAt: number) {
    this.closedAt = closedAt;
  }

  get isPeerReached(): boolean {
    return this.#peer === 'reached';
  }

  /** A posted write would overtake the lost ones, and could not be repeated itself. So the stream first gets `waitMs` to reopen. */
  isProbeDue(now: number, waitMs: number): boolean {
    return this.#peer === 'unknown' && now - this.closedAt >= waitMs;
  }

  noteAsked(): void {
    assert(this.#peer === 'unknown', 'one probe at a time asks whether the peer is alive');
    this.#peer = 'asked';
  }

  noteOutcome(hasResponded: boolean): void {
    assert(this.#peer === 'asked', 'only a probe has an outcome');
    this.#peer = hasResponded ? 'reached' : 'unknown';
  }
}
