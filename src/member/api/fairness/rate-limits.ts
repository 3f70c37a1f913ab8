/** The optional limits on requests per second, by user and by key prefix. A request waits briefly before it is refused. */
import type { Clock } from '../../../base/platform/index.ts';
import { clipSpans, EMPTY_BYTES, type KeySpan, spanOfPrefix, spanOfRange } from '../../../base/stdx/index.ts';
import { RATE_BURST_MS, RATE_WAIT_MS_MAX } from './limits.ts';

export interface RateLimits {
  /** The name `*` stands for each user that has no limit of its own. */
  readonly users: ReadonlyMap<string, number>;
  readonly prefixes: readonly (readonly [prefix: Uint8Array, perSecond: number])[];
}

export interface KeyRange {
  readonly key: Uint8Array;
  readonly rangeEnd?: Uint8Array;
}

const ANY_USER = '*';

class Rate {
  readonly #intervalMs: number;
  /** When the requests so far would be over at the allowed rate. */
  #freeAt = Number.NEGATIVE_INFINITY;

  constructor(perSecond: number) {
    this.#intervalMs = 1000 / perSecond;
  }

  waitMs(now: number): number {
    return Math.max(0, this.#freeAt - now - Math.max(0, RATE_BURST_MS - this.#intervalMs));
  }

  take(now: number): void {
    this.#freeAt = Math.max(this.#freeAt, now) + this.#intervalMs;
  }
}

export class RateLimiter {
  readonly #clock: Clock;
  readonly #limits: RateLimits;
  readonly #users = new Map<string, Rate>();
  readonly #prefixes: readonly (readonly [KeySpan, Rate])[];

  constructor(clock: Clock, limits: RateLimits) {
    this.#clock = clock;
    this.#limits = limits;
    this.#prefixes = limits.prefixes.map(([prefix, perSecond]) => [
      spanOfPrefix(prefix),
      new Rate(perSecond),
    ]);
  }

  /** Counts a request, and returns how long it must wait. A request that is refused (undefined) does not count. */
  admit(user: string | undefined, ranges: readonly KeyRange[]): number | undefined {
    const spans = ranges.map(({ key, rangeEnd }) => spanOfRange(key, rangeEnd ?? EMPTY_BYTES));
    const rates = this.#prefixes
      .filter(([span]) => clipSpans(spans, span).length > 0)
      .map(([, rate]) => rate);
    const own = user === undefined ? undefined : this.#rateOf(user);
    if (own !== undefined) rates.push(own);
    const now = this.#clock.now();
    const waitMs = Math.max(0, ...rates.map((rate) => rate.waitMs(now)));
    if (waitMs > RATE_WAIT_MS_MAX) return undefined;
    for (const rate of rates) rate.take(now);
    return waitMs;
  }

  #rateOf(user: string): Rate | undefined {
    const { users } = this.#limits;
    const perSecond = users.get(user) ?? users.get(ANY_USER) ?? 0;
    if (perSecond > 0 && !this.#users.has(user)) this.#users.set(user, new Rate(perSecond));
    return this.#users.get(user);
  }
}
