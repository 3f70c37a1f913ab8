/** Who may use the console. A session begins with a one-time code, or with a password where the cluster has users. */
import { createHash, randomBytes } from 'node:crypto';
import { ConsoleError } from './failure.ts';
import { LOGINS_AT_ONCE_MAX, SESSION_IDLE_MS, SESSIONS_MAX } from './limits.ts';
import type { LoginKind } from './protocol.ts';
import type { Users } from './source.ts';

export interface Session {
  /** Undefined if it began with a code. */
  readonly user: string | undefined;
  readonly stamp: string | undefined;
  /** True until a majority has confirmed that the password was checked against the current users. */
  isOverviewOnly: boolean;
  usedAtMs: number;
}

export interface SessionOptions {
  /** A code is accepted only on loopback. */
  readonly isLoopback: boolean;
  /** Called when a code has been used, and another has taken its place. */
  readonly onNewCode: () => void;
  readonly now?: () => number;
}

function secret(): string {
  return randomBytes(18).toString('base64url');
}

/** Secrets are compared by their hashes, so that the time of a comparison reveals nothing. */
function hashOf(text: string): string {
  return createHash('sha256').update(text).digest('base64');
}

export class Sessions {
  readonly #options: SessionOptions;
  readonly #now: () => number;
  /** By the hash of the token, the least recently used first. */
  readonly #sessions = new Map<string, Session>();
  #code = secret();
  #checking = 0;

  constructor(options: SessionOptions) {
    this.#options = options;
    this.#now = options.now ?? (() => performance.now());
  }

  get code(): string {
    return this.#code;
  }

  loginKind(users: Users | undefined): LoginKind {
    if (users?.isEnabled) return 'password';
    return this.#options.isLoopback ? 'code' : 'impossible';
  }

  /** Returns the token of a new session. */
  logInWithCode(code: string): string {
    if (hashOf(code) !== hashOf(this.#code))
      throw new ConsoleError('session', 'this link has been used, or is wrong');
    this.#code = secret();
    this.#options.onNewCode();
    return this.#begin(undefined, undefined, false);
  }

  async logInWithPassword(users: Users, name: string, password: string): Promise<string> {
    if (this.#checking >= LOGINS_AT_ONCE_MAX)
      throw new ConsoleError('unavailable', 'too many logins at once');
    this.#checking++;
    try {
      const isCurrent = await users.catchUp();
      // The stamp is read first, so that a change during the check ends the session.
      const stamp = users.stampOf(name);
      if (await users.hasPassword(name, password)) return this.#begin(name, stamp, !isCurrent);
      throw new ConsoleError('session', 'invalid user name or password');
    } finally {
      this.#checking--;
    }
  }

  /** Returns the session of a token, unless it has been idle, or its user or the authentication method has changed. */
  find(token: string, users: Users | undefined): Session {
    const key = hashOf(token);
    const session = this.#sessions.get(key);
    this.#sessions.delete(key);
    const isValid =
      session !== undefined &&
      this.#now() - session.usedAtMs < SESSION_IDLE_MS &&
      (session.user === undefined
        ? this.loginKind(users) === 'code'
        : users?.isEnabled === true && users.stampOf(session.user) === session.stamp);
    if (!isValid) throw new ConsoleError('session', 'the session has ended');
    session.usedAtMs = this.#now();
    this.#sessions.set(key, session);
    return session;
  }

  end(token: string): void {
    this.#sessions.delete(hashOf(token));
  }

  #begin(user: string | undefined, stamp: string | undefined, isOverviewOnly: boolean): string {
    const token = secret();
    this.#sessions.set(hashOf(token), { user, stamp, isOverviewOnly, usedAtMs: this.#now() });
    const [oldest] = this.#sessions.keys();
    if (this.#sessions.size > SESSIONS_MAX) this.#sessions.delete(oldest!);
    return token;
  }
}
