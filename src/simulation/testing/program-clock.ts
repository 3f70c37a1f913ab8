/** A clock in simulated time, for the program under test. */

import type { Clock, Timer } from '../../base/platform/index.ts';
import { CancelledError, onAbort } from '../../clients/client/index.ts';

/** Identifies a timer of a {@link ProgramClock}. */
export interface TimerHandle {
  /** Stops the timer. */
  cancel(): void;
}

/**
 * Timers and a clock in simulated time. Give them to the program under test instead of the global ones. They work when they are
 * taken out of the object.
 */
export interface ProgramClock {
  /** Milliseconds since the Unix epoch, like `Date.now()`. Every simulation starts at the same date. */
  readonly now: () => number;
  /** Resolves after `ms` simulated milliseconds. Rejects with an `AbortError` when the signal is aborted. */
  readonly sleep: (ms: number, options?: { readonly signal?: AbortSignal | undefined }) => Promise<void>;
  readonly setTimeout: (callback: () => void, ms?: number) => TimerHandle;
  readonly setInterval: (callback: () => void, ms?: number) => TimerHandle;
  readonly clearTimeout: (timer: TimerHandle | undefined) => void;
  readonly clearInterval: (timer: TimerHandle | undefined) => void;
}

export interface ProgramClockParts {
  readonly clock: Clock;
  readonly onTimer: () => void;
  /** Registers a wait that does not move time by itself. */
  readonly wait: (what: string, work: Promise<void>) => Promise<void>;
}

export function programClock({ clock, onTimer, wait }: ProgramClockParts): ProgramClock {
  const setTimeout = (callback: () => void, ms = 0): Timer =>
    clock.setTimer(ms >= 0 ? ms : 0, () => {
      onTimer();
      callback();
    });
  const clear = (timer: TimerHandle | undefined): void => timer?.cancel();
  return {
    now: () => Math.floor(clock.wallTime()),
    setTimeout,
    clearTimeout: clear,
    clearInterval: clear,
    setInterval(callback, ms) {
      const tick = (): void => {
        timer = setTimeout(tick, ms);
        callback();
      };
      let timer = setTimeout(tick, ms);
      return { cancel: () => timer.cancel() };
    },
    sleep(ms, { signal } = {}) {
      const slept = new Promise<void>((resolve, reject) => {
        const timer = setTimeout(() => {
          unsubscribe();
          resolve();
        }, ms);
        const unsubscribe = onAbort(signal, () => {
          timer.cancel();
          reject(new CancelledError(signal?.reason));
        });
      });
      return wait(`clock.sleep(${ms})`, slept);
    },
  };
}
