import type { Clock, Timer } from '../../base/platform/index.ts';
import { realImmediate, runDeferred, serverWork } from './runtime/deferred-work.ts';

/** The time of day, also while a program's tests fake `Date`. */
export const realWallTime: () => number = Date.now;

/** The global is a getter, which would cost a call for each reading of the clock. */
const ownProcess = process;

/** A time-out of Node.js has 31 bits of milliseconds (24.8 days); a longer one would fire at once. */
const TIMEOUT_MS_MAX = 2 ** 31 - 1;

/** The system's time. `defer` is `setImmediate`: it runs when the input of one poll has been handled. */
export const systemClock: Clock = {
  now(): number {
    // `performance` is slower, and would load one more Node.js module. Destructuring is slow in unoptimized code.
    const time = ownProcess.hrtime();
    return time[0] * 1e3 + time[1] / 1e6;
  },
  wallTime: () => Date.now(),
  setTimer(ms: number, fn: () => void): Timer {
    if (ms > TIMEOUT_MS_MAX) return new LongTimer(ms, fn);
    const handle = setTimeout(runDeferred, ms, fn);
    return { cancel: () => clearTimeout(handle) };
  },
  defer(fn: () => void): void {
    realImmediate(runDeferred, fn);
  },
};

/**
 * Runs deferred work in batches, which is cheaper. Promises do not settle between the parts of a batch, so it does not
 * suit the client, which calls a program's code.
 */
export const serverClock: Clock = {
  ...systemClock,
  defer: serverWork.defer.bind(serverWork),
  deferOutput: serverWork.deferOutput.bind(serverWork),
};

/** Splits a long wait into intervals that fit a Node.js timer. */
class LongTimer implements Timer {
  readonly #fn: () => void;
  #handle: NodeJS.Timeout;

  constructor(ms: number, fn: () => void) {
    this.#fn = fn;
    this.#handle = this.#wait(ms);
  }

  cancel(): void {
    clearTimeout(this.#handle);
  }

  #wait(ms: number): NodeJS.Timeout {
    if (ms <= TIMEOUT_MS_MAX) return setTimeout(this.#fn, ms);
    return setTimeout(() => {
      this.#handle = this.#wait(ms - TIMEOUT_MS_MAX);
    }, TIMEOUT_MS_MAX);
  }
}
