/** Time as the member sees it. Only implementations of this port know what time it is. */
export interface Clock {
  /** Milliseconds from an arbitrary start; never goes back. */
  now(): number;
  /** Milliseconds since the Unix epoch; for ids and logs, never for decisions. */
  wallTime(): number;
  /** Calls `fn` once after `ms` milliseconds. */
  setTimer(ms: number, fn: () => void): Timer;
  /** Calls `fn` after the events at hand have been handled, before waiting for new ones. */
  defer(fn: () => void): void;
  /** Like {@link defer}, for sending what has been queued. It need not wait for further input. */
  deferOutput?(fn: () => void): void;
}

export interface Timer {
  cancel(): void;
}

/** Sets a timer for the next multiple of the interval, so that periodic tasks of one kind share a wake-up of the process. */
export function setAlignedTimer(clock: Clock, intervalMs: number, fn: () => void): Timer {
  const leftMs = intervalMs - (clock.now() % intervalMs);
  // A timer may fire slightly early, and must not be set for the same multiple again.
  return clock.setTimer(leftMs < EARLY_MS_MAX ? leftMs + intervalMs : leftMs, fn);
}

const EARLY_MS_MAX = 10;
