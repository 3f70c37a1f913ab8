/**
 * Coalesces serializable ranges. While one is in flight, identical ones wait and then share a single new
 * request. Each caller thus gets data that was read after it asked. A longer-lived cache could not detect
 * other clients' writes, or a caller losing its permissions.
 */
import { decodeLatin1 } from '../../../../base/stdx/index.ts';
import type { Metadata } from '../../../../rpc/transport/index.ts';
import type { ProxyCounters } from '../proxy-counters.ts';
import type { Outcome, Upstream } from '../upstream.ts';
import { type ForwardedCall, type OnResponse, UnaryForward } from './unary-forward.ts';

export interface RangeWaiter {
  readonly onResponse: OnResponse;
  readonly onFailure: (outcome: Outcome) => void;
}

type AskedRange = Omit<ForwardedCall, 'onResponse' | 'onFailure'>;

/** One range in flight, and the callers that share the next one. */
class JoinedRange {
  readonly #upstream: Upstream;
  readonly #range: AskedRange;
  readonly #counters: ProxyCounters;
  readonly #onEnd: () => void;
  #asked = new Set<RangeWaiter>();
  #waiting = new Set<RangeWaiter>();
  #forward: UnaryForward | undefined;

  constructor(upstream: Upstream, range: AskedRange, counters: ProxyCounters, onEnd: () => void) {
    this.#upstream = upstream;
    this.#range = range;
    this.#counters = counters;
    this.#onEnd = onEnd;
  }

  add(waiter: RangeWaiter): void {
    this.#waiting.add(waiter);
    if (this.#forward === undefined) this.#ask();
  }

  remove(waiter: RangeWaiter): void {
    this.#waiting.delete(waiter);
    if (!this.#asked.delete(waiter) || this.#asked.size > 0) return;
    this.#forward?.cancel();
    this.#ask();
  }

  #ask(): void {
    this.#forward = undefined;
    this.#asked = this.#waiting;
    this.#waiting = new Set();
    if (this.#asked.size === 0) {
      this.#onEnd();
      return;
    }
    this.#counters.rangesAsked++;
    this.#counters.rangesJoined += this.#asked.size - 1;
    this.#forward = new UnaryForward(this.#upstream, {
      ...this.#range,
      onResponse: (...response) => this.#end((waiter) => waiter.onResponse(...response)),
      onFailure: (outcome) => this.#end((waiter) => waiter.onFailure(outcome)),
    });
  }

  #end(tell: (waiter: RangeWaiter) => void): void {
    const answered = this.#asked;
    this.#ask();
    for (const waiter of answered) tell(waiter);
  }
}

export class JoinedRanges {
  readonly #upstream: Upstream;
  readonly #counters: ProxyCounters;
  readonly #open = new Map<Metadata, Map<string, JoinedRange>>();

  constructor(upstream: Upstream, counters: ProxyCounters) {
    this.#upstream = upstream;
    this.#counters = counters;
  }

  /** Equal `metadata` must be the same object. The returned function cancels the request. */
  ask(range: AskedRange, waiter: RangeWaiter): () => void {
    const { metadata, request } = range;
    let ranges = this.#open.get(metadata);
    if (ranges === undefined) this.#open.set(metadata, (ranges = new Map()));
    const name = decodeLatin1(request);
    let joined = ranges.get(name);
    if (joined === undefined) {
      const own = ranges;
      joined = new JoinedRange(this.#upstream, range, this.#counters, () => {
        own.delete(name);
        this.#counters.rangesOpen--;
        if (own.size === 0 && this.#open.get(metadata) === own) this.#open.delete(metadata);
      });
      ranges.set(name, joined);
      this.#counters.rangesOpen++;
    }
    joined.add(waiter);
    return () => joined.remove(waiter);
  }
}
