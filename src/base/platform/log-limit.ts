import type { LogSink } from './log-sink.ts';

const LINES_MAX = 10;
const PERIOD_MS = 10_000;

/** Limits the warnings about slow requests, because logging must not worsen an overload. The metrics count all of them. */
export class SlowRequestLines {
  readonly #sink: LogSink;
  #periodBegan = Number.NEGATIVE_INFINITY;
  #count = 0;

  constructor(sink: LogSink) {
    this.#sink = sink;
  }

  /** The lines that were left out are counted before the next one. */
  mayLog(now: number): boolean {
    if (now - this.#periodBegan >= PERIOD_MS) {
      const count = this.#count - LINES_MAX;
      if (count > 0) this.#sink.log('warn', 'further slow requests were not logged', { count });
      this.#periodBegan = now;
      this.#count = 0;
    }
    return this.#count++ < LINES_MAX;
  }
}
