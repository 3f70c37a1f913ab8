/** The time by which leases are judged. The server's clock runs on while this machine sleeps, and the monotonic clock may not. */
import type { Clock } from '../../../base/platform/index.ts';

/** Smaller differences between the two clocks come from rounding and drift. */
const SLEEP_MS_MIN = 20;

const readings = new WeakMap<Clock, { offsetMs: number; sleptMs: number }>();

/**
 * The monotonic time, plus every jump forward that the time of day has made against it. It never goes back. A clock that is
 * set forward looks like a sleep, which errs on the safe side.
 */
export function leaseTime(clock: Clock): number {
  const now = clock.now();
  const offsetMs = clock.wallTime() - now;
  let last = readings.get(clock);
  if (last === undefined) {
    last = { offsetMs, sleptMs: 0 };
    readings.set(clock, last);
  }
  if (offsetMs - last.offsetMs >= SLEEP_MS_MIN) last.sleptMs += offsetMs - last.offsetMs;
  last.offsetMs = offsetMs;
  return now + last.sleptMs;
}
