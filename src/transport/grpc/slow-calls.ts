/**
 * Logs slow unary calls (etcd's `--warning-unary-request-duration`). The clock is read once per event-loop
 * iteration, because reading it per call would cost more than the check. A call that begins and ends in one
 * iteration takes no time by that clock, so a long iteration is logged as a whole. Call metrics use the same
 * clock.
 */
import { type Clock, durationText, type LogSink, SlowRequestLines } from '../../platform/index.js';
import type { CallTimes, OutcomeTimes } from './call-times.js';

/** A call that has ended. */
export interface SlowCall {
  readonly path: string;
  readonly remoteAddress: string;
  readonly dispatchedAt: number;
  readonly requestBytes: number;
  readonly head: { readonly counters: { readonly times: CallTimes } };
}

export class SlowCalls {
  readonly #clock: Clock;
  readonly #sink: LogSink;
  readonly #thresholdMs: number;
  readonly #rangeThresholdMs: number;
  /** When this event-loop iteration began; undefined before its first call. */
  #turnBegan: number | undefined;
  #turnCalls = 0;
  /** The number of calls that ended in this iteration, and the histograms that count them. */
  #turnEnds = 0;
  #ended: OutcomeTimes[] = [];
  /** The range with the largest response among those that began and ended in this iteration. */
  #longestRange: SlowCall | undefined;
  #longestBytes = 0;
  readonly #lines: SlowRequestLines;
  readonly #endTurn = (): void => {
    const began = this.#turnBegan!;
    const now = this.#clock.now();
    this.#turnBegan = undefined;
    if (now - began > this.#thresholdMs) this.#noteTurn(began, now);
    this.#turnCalls = 0;
    this.#endTimes((now - began) / 1000);
    const range = this.#longestRange;
    this.#longestRange = undefined;
    if (range !== undefined && now - began > this.#rangeThresholdMs) {
      this.#noteRange(range, now, now - began, this.#longestBytes);
    }
  };

  /** `rangeThresholdMs`: the duration from which ranges are logged as slow reads (`--warning-apply-duration`). */
  constructor(clock: Clock, sink: LogSink, thresholdMs: number, rangeThresholdMs = Number.POSITIVE_INFINITY) {
    this.#rangeThresholdMs = rangeThresholdMs;
    this.#clock = clock;
    this.#sink = sink;
    this.#lines = new SlowRequestLines(sink);
    this.#thresholdMs = thresholdMs;
  }

  /** Records that a call reached its handler, and returns the time by the per-iteration clock. */
  begin(): number {
    this.#turnCalls++;
    return this.#time();
  }

  /** A call has ended. */
  end(call: SlowCall, code: number, responseBytes: number): void {
    const now = this.#time();
    const times = call.head.counters.times.of(code);
    if (times.note(now - call.dispatchedAt)) this.#ended.push(times);
    this.#turnEnds++;
    const tookMs = now - call.dispatchedAt;
    if (tookMs > this.#thresholdMs) this.#noteCall(call, now, code, responseBytes);
    if (call.head.counters.times.isRange) this.#endRange(call, now, tookMs, responseBytes);
  }

  #endRange(call: SlowCall, now: number, tookMs: number, responseBytes: number): void {
    if (tookMs > this.#rangeThresholdMs) return this.#noteRange(call, now, tookMs, responseBytes);
    if (tookMs > 0 || (this.#longestRange !== undefined && responseBytes <= this.#longestBytes)) return;
    this.#longestRange = call;
    this.#longestBytes = responseBytes;
  }

  #endTimes(turnSeconds: number): void {
    if (this.#turnEnds === 0) return;
    const share = turnSeconds / this.#turnEnds;
    for (const times of this.#ended) times.endTurn(share);
    this.#ended = [];
    this.#turnEnds = 0;
  }

  #time(): number {
    if (this.#turnBegan === undefined) {
      this.#turnBegan = this.#clock.now();
      this.#clock.defer(this.#endTurn);
    }
    return this.#turnBegan;
  }

  /** The field names are etcd's, spaces included. The start time follows from the line's own timestamp. */
  #noteCall(call: SlowCall, now: number, code: number, responseBytes: number): void {
    if (!this.#lines.mayLog(now)) return;
    const tookMs = now - call.dispatchedAt;
    this.#sink.log('warn', 'request stats', {
      'time spent': `${tookMs.toFixed(3)}ms`,
      remote: call.remoteAddress,
      'response type': call.path,
      'request size': call.requestBytes,
      'response size': responseBytes,
      code,
    });
  }

  /** etcd's line for slow reads. */
  #noteRange(call: SlowCall, now: number, tookMs: number, responseBytes: number): void {
    if (!this.#lines.mayLog(now)) return;
    this.#sink.log('warn', 'apply request took too long', {
      took: durationText(tookMs),
      'expected-duration': durationText(this.#rangeThresholdMs),
      prefix: 'read-only range ',
      remote: call.remoteAddress,
      'response size': responseBytes,
    });
  }

  #noteTurn(began: number, now: number): void {
    if (!this.#lines.mayLog(now)) return;
    this.#sink.log('warn', 'requests were held up', {
      took: `${(now - began).toFixed(3)}ms`,
      'expected-duration': `${this.#thresholdMs}ms`,
      'request count': this.#turnCalls,
    });
  }
}
