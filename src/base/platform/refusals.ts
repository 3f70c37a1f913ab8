import type { Clock } from './clock.ts';
import type { LogSink } from './log-sink.ts';
import { REFUSAL_REASONS, type RefusalReason } from './refusal-reasons.ts';

/** Logging must not worsen an overload. */
const LINE_INTERVAL_MS = 60_000;

export interface RefusalTotal {
  count: number;
  /** In Unix milliseconds. */
  lastWallTime: number;
}

/** Counts a server's refusals by reason, and logs them with their remedy. The same line is logged once a minute. */
export class Refusals {
  readonly #clock: Pick<Clock, 'now' | 'wallTime'>;
  readonly #sink: LogSink | undefined;
  readonly #totals = new Map<RefusalReason, RefusalTotal & { readonly loggedAt: Map<string, number> }>();

  constructor(clock: Pick<Clock, 'now' | 'wallTime'>, sink?: LogSink) {
    this.#clock = clock;
    this.#sink = sink;
  }

  /** The reasons that have occurred. */
  get totals(): ReadonlyMap<RefusalReason, Readonly<RefusalTotal>> {
    return this.#totals;
  }

  note(reason: RefusalReason, message: string, fields: Readonly<Record<string, unknown>> = {}): void {
    const total = this.#totals.get(reason) ?? { count: 0, lastWallTime: 0, loggedAt: new Map() };
    if (total.count++ === 0) this.#totals.set(reason, total);
    total.lastWallTime = this.#clock.wallTime();
    const now = this.#clock.now();
    if (now - (total.loggedAt.get(message) ?? Number.NEGATIVE_INFINITY) < LINE_INTERVAL_MS) return;
    total.loggedAt.set(message, now);
    const { cause, remedy } = REFUSAL_REASONS[reason];
    this.#sink?.log('warn', message, { ...fields, reason, cause, remedy, 'refused-so-far': total.count });
  }
}
