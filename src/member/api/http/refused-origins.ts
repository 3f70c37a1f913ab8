/** Logs the origins that the client port refuses. Anybody can send such requests, so the lines are limited in rate and length. */
import type { Clock, LogSink } from '../../../base/platform/index.ts';

/** In each interval, this many different origins are logged, once each. */
const INTERVAL_MS = 60_000;
const ORIGINS_MAX = 5;
const ORIGIN_LENGTH_MAX = 300;

/** Returns the function to call for each refusal. */
export function logRefusedOrigins(clock: Pick<Clock, 'now'>, log: LogSink): (origin: string) => void {
  const logged = new Set<string>();
  let beganAt = Number.NEGATIVE_INFINITY;
  let count = 0;
  return (header) => {
    count++;
    if (clock.now() - beganAt >= INTERVAL_MS) {
      beganAt = clock.now();
      logged.clear();
    }
    const origin = header.slice(0, ORIGIN_LENGTH_MAX);
    if (logged.size >= ORIGINS_MAX || logged.has(origin)) return;
    logged.add(origin);
    log.log('warn', 'refused a request from a web page of another origin', {
      origin,
      remedy: 'if you trust the pages of this origin with the keys, add it to --cors',
      'refused-so-far': count,
    });
  };
}
