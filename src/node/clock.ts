import { setImmediate } from 'node:timers';
import type { Clock, Timer } from '../platform/index.js';
import { untilDamage } from '../stdx/index.js';
import { noteActivity } from './activity.js';

/**
 * Captured at load time, because fake timers in a program's tests would otherwise block every socket write.
 */
const realImmediate = setImmediate;

/** The time of day, also while a program's tests fake `Date`. */
export const realWallTime: () => number = Date.now;

/** A time-out of Node.js has 31 bits of milliseconds (24.8 days); a longer one would fire at once. */
const TIMEOUT_MS_MAX = 2 ** 31 - 1;

/** The system's time. `defer` is `setImmediate`: it runs when the input of one poll has been handled. */
export const systemClock: Clock = {
  now(): number {
    // `performance` is slower, and would load one more Node.js module.
    const [seconds, nanoseconds] = process.hrtime();
    return seconds * 1e3 + nanoseconds / 1e6;
  },
  wallTime: () => Date.now(),
  setTimer(ms: number, fn: () => void): Timer {
    if (ms > TIMEOUT_MS_MAX) return new LongTimer(ms, fn);
    const handle = setTimeout(untilDamage, ms, fn);
    return { cancel: () => clearTimeout(handle) };
  },
  defer(fn: () => void): void {
    realImmediate(runDeferred, fn);
  },
};

/** What a slice of a long read allocates. */
const DEFERRED_BYTES = 256 * 1024;

function runDeferred(fn: () => void): void {
  noteActivity(DEFERRED_BYTES);
  untilDamage(fn);
}

let gathered: (() => void)[] = [];

function runGathered(): void {
  const due = gathered;
  gathered = [];
  for (let i = 0; i < due.length; i++) runDeferred(due[i]!);
}

/**
 * Runs all work that was deferred in one iteration from one immediate, which is cheaper. Promises do not settle between
 * its parts, so it does not suit the client, which calls a program's code.
 */
export const serverClock: Clock = {
  ...systemClock,
  defer(fn: () => void): void {
    if (gathered.push(fn) === 1) realImmediate(runGathered);
  },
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
