/**
 * Maps tokens to users. Simple tokens are replicated through the log, and every member keeps them while they are in
 * use. Signed tokens (JWT) are self-contained.
 *
 * An authentication request checks the password locally at a known auth revision and then creates the token through the
 * log. If the auth revision has changed in between, the request is retried (etcd's `Authenticate`).
 */

import type {
  Clock,
  PasswordHasher,
  Random,
  SignedLogin,
  Timer,
  TokenSigner,
} from '../../base/platform/index.ts';
import { decodeLossless, decodeUtf8, encodeLossless, encodeUtf8 } from '../../base/stdx/index.ts';
import {
  AuthenticateResponse,
  Reason,
  type Refusal,
  RequestKind,
  refusalFrom,
  TokenIssue,
} from '../../rpc/wire/index.ts';
import type { AuthStore, Credentials } from '../../store/auth/index.ts';
import { randomTokenPart, SIMPLE_TOKEN_BYTES, SimpleTokens, tokenIndex } from '../../store/auth/index.ts';
import type { LoginListener } from '../../store/state-machine/index.ts';
import { LOGIN_TRIES_MAX, LOGINS_WAITING_MAX, SIGNED_LOGINS_MAX, TOKEN_SWEEP_MS } from './limits.ts';
import type { Member } from './member.ts';
import { overloaded } from './overload.ts';
import type { Presence } from './presence.ts';
import type { Requester } from './waiter.ts';

/** bcrypt reads only this many bytes of a password. Longer passwords are rejected, as in etcd. */
const PASSWORD_BYTES_MAX = 72;

/** Returns what bcrypt reads of a password, so that an authentication request that waits keeps no more than that. */
export function comparedPartOf(password: string): string {
  if (password.length <= PASSWORD_BYTES_MAX) return password;
  return decodeLossless(encodeLossless(password.slice(0, PASSWORD_BYTES_MAX + 1)), 0, PASSWORD_BYTES_MAX);
}

export interface LoginOptions {
  readonly hasher: PasswordHasher;
  /** Undefined if simple tokens are used. */
  readonly signer: TokenSigner | undefined;
  readonly simpleTokenTtlMs: number;
  readonly random: Random;
  /** The memory for simple tokens. It is not a part of the data, so tokens never raise NOSPACE. Default: no limit. */
  readonly tokenBytesMax?: () => number;
  /** Keeps out the logins that the member applies too late. Without it, each login counts as new. */
  readonly presence?: Presence | undefined;
}

type LoginMember = Pick<Member, 'machine' | 'clock' | 'propose' | 'readBarrier'> & {
  readonly counters: Pick<Member['counters'], 'refusals'>;
};

/** `doubt` is set if the member could not catch up, so that the token may be valid. */
export type IdentifyContinuation = (caller: Credentials | undefined, doubt?: Refusal) => void;

/** A signed token that was verified before. */
interface KnownLogin extends Credentials {
  readonly expiresAt: number;
  /** True if the token was used since the last eviction. */
  isUsed: boolean;
}

/**
 * A token's claims are any JSON, and go into the log with each write. As in etcd, a lone surrogate becomes U+FFFD, and a
 * negative revision wraps around to one that is never too old.
 */
function credentialsOf({ user, authRevision }: SignedLogin): Credentials {
  const isInRange = authRevision > -1 && authRevision <= Number.MAX_SAFE_INTEGER;
  const revision = isInRange ? Math.floor(Math.max(authRevision, 0)) : Number.MAX_SAFE_INTEGER;
  return { user: decodeUtf8(encodeUtf8(user)), revision };
}

export class Logins implements LoginListener {
  readonly #member: LoginMember;
  readonly #options: LoginOptions;
  readonly #auth: AuthStore;
  readonly #clock: Clock;
  readonly #tokens: SimpleTokens;
  readonly #signed = new Map<string, KnownLogin>();
  /** The simple tokens that were forgotten before they had expired. */
  evictedCount = 0;
  #checkingCount = 0;
  #sweep: Timer | undefined;

  constructor(member: LoginMember, options: LoginOptions) {
    this.#member = member;
    this.#options = options;
    this.#auth = member.machine.auth;
    this.#clock = member.clock;
    this.#tokens = new SimpleTokens(options.simpleTokenTtlMs);
    member.machine.listenToLogins(this);
    if (options.presence !== undefined)
      options.presence.onReturn = (isLate) => this.#tokens.invalidateIf(isLate);
  }

  onLogin(token: string, user: string): void {
    if (this.#options.presence?.noteLogin(token) === false) return;
    this.#tokens.assign(token, user, this.#clock.now());
    this.#armSweep();
  }

  onUserChanged(user: string): void {
    this.#tokens.invalidateUser(user);
  }

  onAllEnded(): void {
    this.#tokens.clear();
  }

  stop(): void {
    this.#sweep?.cancel();
    this.#options.presence?.stop();
  }

  /** The simple tokens, or the signed ones that are cached. */
  get tokenCount(): number {
    return this.#tokens.size + this.#signed.size;
  }

  /** Keeps a simple token from expiring on this member, until the returned function is called. */
  hold(token: string | undefined): (() => void) | undefined {
    return token === undefined ? undefined : this.#tokens.hold(token, () => this.#clock.now());
  }

  /** The credentials of a token, if they are known without waiting. */
  known(token: string): Credentials | undefined {
    if (this.#options.signer === undefined) {
      if (this.#options.presence?.doubts(token)) return undefined;
      const user = this.#tokens.use(token, this.#clock.now());
      // A simple token has its user's current permissions.
      return user === undefined ? undefined : { user, revision: this.#auth.revision };
    }
    const login = this.#signed.get(token);
    if (login === undefined) return undefined;
    if (login.expiresAt > this.#clock.wallTime()) {
      login.isUsed = true;
      return login;
    }
    this.#signed.delete(token);
    return undefined;
  }

  /** Like {@link known}, but waits if necessary. Yields undefined if the token belongs to no user. */
  identify(token: string, done: IdentifyContinuation): void {
    const known = this.known(token);
    if (known !== undefined) return done(known);
    if (this.#options.signer !== undefined) return void this.#verify(this.#options.signer, token, done);
    if (!this.isAhead(token)) return done(undefined);
    const { presence } = this.#options;
    if (presence?.isAway) presence.prove();
    this.#member.readBarrier((refusal) => {
      const caller = this.known(token);
      done(caller, caller === undefined ? refusal : undefined);
    });
  }

  /** True if another member may have issued the unknown token in an entry that is not applied here yet, or whose age is in doubt. */
  isAhead(token: string): boolean {
    const { signer, presence } = this.#options;
    if (signer !== undefined) return false;
    return (tokenIndex(token) ?? -1) >= this.#member.machine.appliedIndex || presence?.doubts(token) === true;
  }

  async #verify(signer: TokenSigner, token: string, done: IdentifyContinuation): Promise<void> {
    const login = await signer.verify(token);
    if (login === undefined) return done(undefined);
    this.#forgetExpired();
    if (this.#signed.size >= SIGNED_LOGINS_MAX) this.#makeRoom();
    const known = { ...credentialsOf(login), expiresAt: login.expiresAt, isUsed: false };
    this.#signed.set(token, known);
    done(known);
  }

  /** Tokens expire roughly in the order in which they were first seen. */
  #forgetExpired(): void {
    const now = this.#clock.wallTime();
    for (const [token, { expiresAt }] of this.#signed) {
      if (expiresAt > now) return;
      this.#signed.delete(token);
    }
  }

  /**
   * Evicts at least one token, preferring expired and unused ones. Streams look up their token for each message and
   * cannot wait for it to be verified again.
   */
  #makeRoom(): void {
    const now = this.#clock.wallTime();
    for (const [token, login] of this.#signed) {
      if (login.isUsed && login.expiresAt > now) login.isUsed = false;
      else this.#signed.delete(token);
    }
    const [oldest] = this.#signed.keys();
    if (oldest !== undefined && this.#signed.size >= SIGNED_LOGINS_MAX) this.#signed.delete(oldest);
  }

  /** Checks the password and issues a token. */
  async logIn(
    user: string,
    password: string,
    done: (outcome: Refusal | string) => void,
    call?: Requester,
  ): Promise<void> {
    for (let tries = 0; tries < LOGIN_TRIES_MAX; tries++) {
      const { revision } = this.#auth;
      const refusal = await this.checkPassword(user, password, call);
      if (refusal !== undefined) return done(refusal);
      const outcome = await this.#issue(user, revision, call);
      if (outcome !== Reason.AUTH_OLD_REVISION) return done(outcome);
    }
    done(Reason.AUTH_OLD_REVISION);
  }

  /** Issues a token for a caller identified by its certificate, to be presented to another member. */
  async vouchFor({ user, revision }: Credentials): Promise<Refusal | string> {
    return this.#issue(user, revision);
  }

  /** Checks against this member's own replica of the users. */
  async checkPassword(name: string, password: string, call?: Requester): Promise<Refusal | undefined> {
    if (!this.#auth.enabled) return Reason.AUTH_NOT_ENABLED;
    const user = this.#auth.user(name);
    if (user === undefined) return Reason.AUTH_FAILED;
    if (user.noPassword) return Reason.NO_PASSWORD_USER;
    const deadline = (call?.arrivedAt ?? this.#clock.now()) + (call?.timeoutMs ?? Number.POSITIVE_INFINITY);
    const hasLeft = (): boolean => call?.finished === true || this.#clock.now() >= deadline;
    let isDropped = false;
    if (this.#checkingCount >= LOGINS_WAITING_MAX)
      return overloaded(this.#member.counters.refusals, 'logins');
    this.#checkingCount++;
    try {
      if (await this.#options.hasher.matches(password, user.passwordHash, () => (isDropped = hasLeft())))
        return undefined;
    } finally {
      this.#checkingCount--;
    }
    return isDropped ? Reason.DEADLINE_EXCEEDED : Reason.AUTH_FAILED;
  }

  async #issue(user: string, authRevision: number, call?: Requester): Promise<Refusal | string> {
    const { signer, random, presence } = this.#options;
    if (signer !== undefined) {
      if (authRevision !== this.#auth.revision) return Reason.AUTH_OLD_REVISION;
      return signer.canSign ? signer.sign(user, authRevision) : Reason.VERIFY_ONLY_KEY;
    }
    const token = randomTokenPart((length) => random.bytes(length));
    const body = TokenIssue.toBytes({ name: user, token, authRevision });
    const proposedAt = presence?.moment();
    return new Promise((resolve) => {
      this.#member.propose(RequestKind.AUTHENTICATE, body, 0, body.length, {
        // A late token harms nobody, and a timeout would waste the hashing when many clients log in at once.
        get finished() {
          return call?.finished === true;
        },
        reply: (message, start, end) => {
          if (authRevision !== this.#auth.revision) return resolve(Reason.AUTH_OLD_REVISION);
          const issued = AuthenticateResponse.decode(message, start, end).token;
          presence?.noteOwnLogin(proposedAt!, issued);
          resolve(issued);
        },
        finish: (code, message) => resolve(refusalFrom(code, message)),
      });
    });
  }

  /**
   * Returns the hash of a password in base64, as it is replicated, or an error if it is too long for bcrypt. A password that
   * matches `storedHash` keeps that hash, because another one would end the user's watches.
   */
  async hashPassword(password: string, storedHash?: Uint8Array): Promise<string | Refusal> {
    if (encodeLossless(password).length > PASSWORD_BYTES_MAX) return Reason.PASSWORD_TOO_LONG;
    const { hasher } = this.#options;
    const isUnchanged = storedHash !== undefined && (await hasher.matches(password, storedHash));
    return (isUnchanged ? storedHash : await hasher.hash(password)).toBase64();
  }

  #armSweep(): void {
    if (this.#sweep !== undefined) return;
    this.#sweep = this.#clock.setTimer(TOKEN_SWEEP_MS, () => {
      this.#sweep = undefined;
      this.#tokens.sweep(this.#clock.now());
      const bytesMax = this.#options.tokenBytesMax?.() ?? Number.POSITIVE_INFINITY;
      this.evictedCount += this.#tokens.evict(bytesMax / SIMPLE_TOKEN_BYTES);
      if (this.#tokens.size > 0) this.#armSweep();
    });
  }
}
