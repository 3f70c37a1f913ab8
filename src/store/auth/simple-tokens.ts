/**
 * etcd's simple tokens consist of sixteen random letters, a dot, and the log index of the login. They are created
 * through the log, so every member has them, but none survives a restart. Each use restarts the TTL.
 */
const LETTERS = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ';
const RANDOM_LETTERS = 16;

interface Holder {
  readonly user: string;
  expiresAt: number;
}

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
    this.#holders.set(token, { user, expiresAt: now + this.#ttlMs });
  }

  /** Returns the token's user and restarts the token's TTL. */
  use(token: string, now: number): string | undefined {
    const holder = this.#holders.get(token);
    if (holder === undefined) return undefined;
    if (holder.expiresAt <= now) {
      this.#holders.delete(token);
      return undefined;
    }
    holder.expiresAt = now + this.#ttlMs;
    return holder.user;
  }

  /** Invalidates the tokens of a user that was deleted or changed its password. */
  invalidateUser(user: string): void {
    for (const [token, holder] of this.#holders) if (holder.user === user) this.#holders.delete(token);
  }

  clear(): void {
    this.#holders.clear();
  }

  /** Forgets what has expired; once a second is often enough. */
  sweep(now: number): void {
    for (const [token, holder] of this.#holders) if (holder.expiresAt <= now) this.#holders.delete(token);
  }
}
