/**
 * etcd's simple tokens consist of sixteen random letters, a dot, and the log index of the authentication request. They
 * are created through the log, so every member has them, but none survives a restart. Each use restarts the TTL, and a
 * token does not expire while a watch stream holds it.
 */
const LETTERS = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ';
const RANDOM_LETTERS = 16;

interface Holder {
  readonly user: string;
  expiresAt: number;
  holdCount: number;
}

/** The memory of one token. */
export const SIMPLE_TOKEN_BYTES = 240;
/** An eviction leaves this share of the limit, so that the next few new tokens do not cause another. */
const KEPT_SHARE = 0.9;

const hasExpired = ({ expiresAt, holdCount }: Holder, now: number): boolean =>
  holdCount === 0 && expiresAt <= now;

/** The random part, from at least sixteen unpredictable bytes; the index follows when it is known. */
export function randomTokenPart(random: (length: number) => Uint8Array): string {
  let out = '';
  while (out.length < RANDOM_LETTERS) {
    for (const byte of random(RANDOM_LETTERS)) {
      // Below the largest multiple of 52, or some letters would be likelier than others.
      if (byte < 208 && out.length < RANDOM_LETTERS) out += LETTERS[byte % 52];
    }
  }
  return out;
}

/** Returns the log index in a token, or undefined if the token is malformed. */
export function tokenIndex(token: string): number | undefined {
  const match = /^[^.]*\.(\d{1,15})$/.exec(token);
  return match === null ? undefined : Number(match[1]);
}

export class SimpleTokens {
  readonly #ttlMs: number;
  readonly #holders = new Map<string, Holder>();

  constructor(ttlMs: number) {
    this.#ttlMs = ttlMs;
  }

  get size(): number {
    return this.#holders.size;
  }

  assign(token: string, user: string, now: number): void {
    this.#holders.set(token, { user, expiresAt: now + this.#ttlMs, holdCount: 0 });
  }

  /** Returns the token's user and restarts the token's TTL. */
  use(token: string, now: number): string | undefined {
    const holder = this.#holders.get(token);
    if (holder === undefined) return undefined;
    if (hasExpired(holder, now)) {
      this.#holders.delete(token);
      return undefined;
    }
    holder.expiresAt = now + this.#ttlMs;
    return holder.user;
  }

  /** Keeps a valid token from expiring. The returned function ends that, and restarts the TTL. */
  hold(token: string, now: () => number): (() => void) | undefined {
    if (this.use(token, now()) === undefined) return undefined;
    const holder = this.#holders.get(token)!;
    holder.holdCount++;
    return () => {
      holder.holdCount--;
      holder.expiresAt = now() + this.#ttlMs;
    };
  }

  /** If more than `countMax` tokens are not held, forgets those that have been unused for longest. Returns their number. */
  evict(countMax: number): number {
    if (this.size <= countMax) return 0;
    const unheld = [...this.#holders].filter(([, { holdCount }]) => holdCount === 0);
    if (unheld.length <= countMax) return 0;
    unheld.sort(([, a], [, b]) => a.expiresAt - b.expiresAt);
    const evicted = unheld.slice(0, unheld.length - Math.ceil(countMax * KEPT_SHARE));
    for (const [token] of evicted) this.#holders.delete(token);
    return evicted.length;
  }

  /** Invalidates the tokens of a user that was deleted or changed its password. */
  invalidateUser(user: string): void {
    for (const [token, holder] of this.#holders) if (holder.user === user) this.#holders.delete(token);
  }

  invalidateIf(isInvalid: (token: string) => boolean): void {
    for (const token of this.#holders.keys()) if (isInvalid(token)) this.#holders.delete(token);
  }

  clear(): void {
    this.#holders.clear();
  }

  /** Forgets what has expired; once a second is often enough. */
  sweep(now: number): void {
    for (const [token, holder] of this.#holders) if (hasExpired(holder, now)) this.#holders.delete(token);
  }
}
