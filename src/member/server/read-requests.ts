/** A member's unanswered requests for a read index, and when it may send the next (docs/decisions/0029-one-round-trip.md). */
import { READ_PAUSE_MS_MAX, READ_PAUSE_MS_MIN, READ_PAUSE_SHARE, READ_REQUESTS_MAX } from './limits.ts';

export interface ReadRequest {
  readonly context: bigint;
  readonly askedAt: number;
}

export class ReadRequests {
  /** Oldest first. */
  #open: ReadRequest[] = [];
  #roundTripMs = 0;

  get oldest(): ReadRequest | undefined {
    return this.#open[0];
  }

  get newest(): ReadRequest | undefined {
    return this.#open.at(-1);
  }

  /** When the next request may be sent. Infinity means that it waits for a response. */
  get nextAt(): number {
    const { newest } = this;
    if (newest === undefined) return Number.NEGATIVE_INFINITY;
    // A response that near comes before a timer would fire.
    if (this.#roundTripMs <= READ_PAUSE_MS_MIN || this.#open.length >= READ_REQUESTS_MAX)
      return Number.POSITIVE_INFINITY;
    const pauseMs = Math.max(READ_PAUSE_MS_MIN, this.#roundTripMs * READ_PAUSE_SHARE);
    return newest.askedAt + Math.min(pauseMs, READ_PAUSE_MS_MAX);
  }

  add(context: bigint, now: number): void {
    this.#open.push({ context, askedAt: now });
  }

  /** A response also stands for those to all earlier requests. */
  noteResponse(context: bigint, now: number): void {
    while (this.#open.length > 0 && this.#open[0]!.context <= context) {
      const request = this.#open.shift()!;
      if (request.context === context) this.#roundTripMs = now - request.askedAt;
    }
  }

  forget(context: bigint): void {
    this.#open = this.#open.filter((request) => request.context !== context);
  }

  forgetAll(): void {
    if (this.#open.length > 0) this.#open = [];
  }
}
