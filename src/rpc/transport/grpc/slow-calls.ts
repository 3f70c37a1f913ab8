/**
 * Logs slow unary calls (etcd's `--warning-unary-request-duration`). The clock is read once per event-loop
 * iteration, because reading it per call would cost more than the check. A call that begins and ends in one
 * iteration takes no time by that clock, so a long iteration is logged as a whole. Call metrics use the same
 * clock.
 */
import {
  type Clock,
  durationText,
  type LogSink,
  type Phase,
  type PhaseMark,
  SlowRequestLines,
} from '../../../base/platform/index.ts';
import type { ServerCall } from './call.ts';
import type { CallTimes, OutcomeTimes } from './call-times.ts';

/** A unary call with its times. */
export interface TimedCall extends ServerCall {
  readonly dispatchedAt: number;
  readonly requestBytes: number;
  readonly endMessage: string;
  readonly head: { readonly counters: { readonly times: CallTimes } };
  receiveMs: number;
  mark: PhaseMark | undefined;
  /** A phase that began with the call, and has no mark yet. Most calls that wait have only this one, and need no object for it. */
  firstPhase: Phase | undefined;
  firstDetail: unknown;
}

/** Finds out where slow calls have spent their time. */
export interface SlowCallObserver {
  note(call: TimedCall, code: number, now: number): void;
  /** Returns further fields for the call's log line. */
  fieldsOf(call: TimedCall, now: number): Readonly<Record<string, unknown>>;
}

function markOf({
  mark,
  firstPhase: phase,
  firstDetail: detail,
  dispatchedAt: at,
}: TimedCall): PhaseMark | undefined {
  return mark ?? (phase && { phase, at, detail, previous: undefined });
}

export class SlowCalls {
  readonly #clock: Clock;
  readonly #sink: LogSink;
  readonly #thresholdMs: number;
  readonly #rangeThresholdMs: number;
  readonly #lowerThresholdMs: number;
  readonly #observer: SlowCallObserver | undefined;
  /** When this event-loop iteration began; undefined before its first call. */
  #turnBegan: number | undefined;
  #turnCalls = 0;
  /** The number of calls that ended in this iteration, and the histograms that count them. */
  #turnEnds = 0;
  #ended: OutcomeTimes[] = [];
  /** The range with the largest response among those that began and ended in this iteration. */
  #longestRange: TimedCall | undefined;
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
      // Nothing shows which of the iteration's work was slow, so the range is logged as held up, and is not listed.
      range.mark = { phase: 'stall', at: began, detail: undefined, previous: undefined };
      this.#noteRange(range, now, now - began, this.#longestBytes);
    }
  };

  /** `rangeThresholdMs`: the duration from which ranges are logged as slow reads (`--warning-apply-duration`). */
  constructor(
    clock: Clock,
    sink: LogSink,
    thresholdMs: number,
    rangeThresholdMs = Number.POSITIVE_INFINITY,
    observer?: SlowCallObserver,
  ) {
    this.#observer = observer;
    this.#lowerThresholdMs = Math.min(thresholdMs, rangeThresholdMs);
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

  /** An ordinary read or write needs no mark. The times of a write's entry show when its applying began. */
  enter(call: TimedCall, phase: Phase, detail?: unknown): void {
    if (call.mark === undefined && call.trace === undefined) {
      if (call.firstPhase === undefined && this.#turnBegan === call.dispatchedAt) {
        call.firstPhase = phase;
        call.firstDetail = detail;
        return;
      }
      if (phase === 'apply' && call.firstPhase === 'propose' && detail !== undefined) {
        call.firstDetail = detail;
        return;
      }
    }
    this.#mark(call, phase, detail);
  }

  /** A traced call is worth a reading of the clock. */
  #mark(call: TimedCall, phase: Phase, detail: unknown): void {
    const at = call.trace === undefined ? this.#time() : this.#clock.now();
    call.mark = { phase, at, detail, previous: markOf(call) };
  }

  /** A request that came in several parts is complete. */
  noteReceived(call: TimedCall): void {
    call.receiveMs = Math.round(call.dispatchedAt - call.mark!.at);
    this.enter(call, 'handle');
  }

  /** A call has its response. If a part of that must wait, {@link endSending} follows. */
  end(call: TimedCall, code: number, responseBytes: number, isSending = false): void {
    const tookMs = this.#time() - call.dispatchedAt;
    const { times } = call.head.counters;
    const outcome = times.of(code);
    if (outcome.note(tookMs)) this.#ended.push(outcome);
    this.#turnEnds++;
    if (isSending || call.trace !== undefined || tookMs + call.receiveMs > this.#lowerThresholdMs)
      this.#endNotable(call, code, responseBytes, isSending);
    else if (tookMs === 0 && times.isRange) this.#noteInTurn(call, responseBytes);
  }

  #endNotable(call: TimedCall, code: number, responseBytes: number, isSending: boolean): void {
    if (isSending) this.enter(call, 'send', responseBytes);
    else this.report(call, code, responseBytes);
  }

  /** Does nothing unless the call's response was waiting. */
  endSending(call: TimedCall, code: number): void {
    const mark = markOf(call);
    if (mark?.phase !== 'send' || mark.detail === undefined) return;
    this.report(call, code, mark.detail as number, mark.at);
    call.mark = call.firstPhase = undefined;
  }

  /** Like {@link end}, for a call that does not count in the histograms. */
  report(call: TimedCall, code: number, responseBytes: number, respondedAt?: number): void {
    const now = this.#time();
    call.mark = markOf(call);
    call.trace?.end(code, call.endMessage);
    const { isRange } = call.head.counters.times;
    const rangeMs = (respondedAt ?? now) - call.dispatchedAt;
    const isSlowRange = isRange && rangeMs > this.#rangeThresholdMs;
    const isSlow = now - call.dispatchedAt + call.receiveMs > this.#thresholdMs;
    if (isSlow || isSlowRange) this.#observer?.note(call, code, now);
    if (isSlow) this.#noteCall(call, now, code, responseBytes);
    if (isSlowRange) this.#noteRange(call, now, rangeMs, responseBytes);
    else if (isRange && now === call.dispatchedAt) this.#noteInTurn(call, responseBytes);
  }

  #noteInTurn(range: TimedCall, responseBytes: number): void {
    if (this.#longestRange !== undefined && responseBytes <= this.#longestBytes) return;
    this.#longestRange = range;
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
  #noteCall(call: TimedCall, now: number, code: number, responseBytes: number): void {
    if (!this.#lines.mayLog(now)) return;
    const tookMs = now - call.dispatchedAt + call.receiveMs;
    this.#sink.log('warn', 'request stats', {
      'time spent': `${tookMs.toFixed(3)}ms`,
      remote: call.remoteAddress,
      'response type': call.path,
      'request size': call.requestBytes,
      'response size': responseBytes,
      code,
      ...this.#observer?.fieldsOf(call, now),
    });
  }

  /** etcd's line for slow reads. */
  #noteRange(call: TimedCall, now: number, tookMs: number, responseBytes: number): void {
    if (!this.#lines.mayLog(now)) return;
    this.#sink.log('warn', 'apply request took too long', {
      took: durationText(tookMs),
      'expected-duration': durationText(this.#rangeThresholdMs),
      prefix: 'read-only range ',
      remote: call.remoteAddress,
      'response size': responseBytes,
      ...this.#observer?.fieldsOf(call, now),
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
