/** Logs for the peer network. A repeated failure is logged at once and then every {@link REFUSAL_LOG_MS}. */
import type { Clock, LogSink } from '../../base/platform/index.ts';
import { REFUSAL_LOG_MS, REFUSALS_REMEMBERED } from './limits.ts';

export class PeerLog {
  readonly #clock: Clock;
  readonly #log: LogSink;
  /** When each key was last logged, oldest first. */
  readonly #loggedAt = new Map<string, number>();

  constructor(clock: Clock, log: LogSink) {
    this.#clock = clock;
    this.#log = log;
  }

  /** Logs an event that is rare enough to need no rate limit. */
  note(message: string, fields: Readonly<Record<string, unknown>>): void {
    this.#log.log('info', message, fields);
  }

  /** Logs a warning, unless the same `key` was logged recently. */
  warn(key: string, message: string, fields: Readonly<Record<string, unknown>>): void {
    const now = this.#clock.now();
    const last = this.#loggedAt.get(key);
    if (last !== undefined && now - last < REFUSAL_LOG_MS) return;
    this.#loggedAt.delete(key);
    this.#loggedAt.set(key, now);
    if (this.#loggedAt.size > REFUSALS_REMEMBERED) {
      for (const oldest of this.#loggedAt.keys()) {
        this.#loggedAt.delete(oldest);
        break;
      }
    }
    this.#log.log('warn', message, fields);
  }
}
