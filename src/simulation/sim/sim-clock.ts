/** One machine's clock: it may run fast or slow, and its wall time may jump. Timers die with the process. */
import type { Clock, Timer } from '../../base/platform/index.ts';

export interface TimeSource {
  now(): number;
  /** Runs `fn` in this process after simulated milliseconds, unless it is dead by then. */
  later(ms: number, label: string, fn: () => void): void;
}

/**
 * As in Node.js. A caller that asks again and again until something has happened would otherwise keep it from
 * happening.
 */
const TIMER_MS_MIN = 1;

export class SimClock implements Clock {
  readonly #source: TimeSource;
  #rate = 1;
  #drift = 1;
  #fastestRate = 1;
  #earlierSkewMs = 0;
  #baseLocal = 0;
  #baseSimulated = 0;
  #wallOffset = 1_700_000_000_000;

  constructor(source: TimeSource) {
    this.#source = source;
  }

  /** Local milliseconds that pass in a simulated one, from now on. Any rate but 1 is a fault. */
  setRate(rate: number): void {
    this.#earlierSkewMs = this.skewMs;
    this.#baseLocal = this.now();
    this.#baseSimulated = this.#source.now();
    this.#rate = rate;
    this.#fastestRate = Math.max(this.#fastestRate, rate * this.#drift);
  }

  /** Even a healthy clock is off by a small factor. It is set before the run begins. */
  setDrift(factor: number): void {
    this.#drift = factor;
    this.setRate(this.#rate);
  }

  get rate(): number {
    return this.#rate;
  }

  /** All the time that faults have made it gain or lose. */
  get skewMs(): number {
    return this.#earlierSkewMs + (this.#source.now() - this.#baseSimulated) * Math.abs(this.#rate - 1);
  }

  /** The greatest rate so far. */
  get fastestRate(): number {
    return this.#fastestRate;
  }

  jumpWallTime(ms: number): void {
    this.#wallOffset += ms;
  }

  now(): number {
    return this.#baseLocal + (this.#source.now() - this.#baseSimulated) * this.#rate * this.#drift;
  }

  wallTime(): number {
    return this.#wallOffset + this.now();
  }

  setTimer(ms: number, fn: () => void): Timer {
    let cancelled = false;
    this.#source.later(Math.max(ms, TIMER_MS_MIN) / (this.#rate * this.#drift), 'timer', () => {
      if (!cancelled) fn();
    });
    return {
      cancel: () => {
        cancelled = true;
      },
    };
  }

  defer(fn: () => void): void {
    this.#source.later(0, 'turn', fn);
  }
}
