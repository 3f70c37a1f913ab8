/**
 * The token of a user. It is fetched for the first request that needs it, and again when a server no longer takes it:
 * only the server knows when that is.
 */
import type { Metadata } from '../../../rpc/transport/index.ts';
import { EtcdError } from '../errors.ts';
import { type CallOptions, pairsOf } from './call-options.ts';

/** The credentials of a user. */
export interface User {
  readonly name: string;
  readonly password: string;
}

const TOKEN_FIELDS = /^(token|authorization)$/i;
const REQUIRE_LEADER = ['hasleader', 'true'] as const;
/** Frozen: the transport encodes such metadata once. */
const NONE: Metadata = Object.freeze([]);
const LEADER: Metadata = Object.freeze([REQUIRE_LEADER]);

export const AUTHENTICATE_PATH = '/etcdserverpb.Auth/Authenticate';

/**
 * Returns the metadata of an authentication request. It carries no token, because etcd 3.4 refuses to authenticate a
 * caller that sends an expired one.
 */
export function loginMetadata(requireLeader: boolean, extra: CallOptions['metadata']): Metadata {
  return joined(requireLeader ? LEADER : NONE, extra);
}

function joined(own: Metadata, extra: CallOptions['metadata']): Metadata {
  return extra === undefined ? own : [...own, ...pairsOf(extra)!];
}

/** Asks a server for a token. */
export type Authenticate = (user: User) => Promise<string>;

export class Login {
  readonly #user: User | undefined;
  readonly #authenticate: Authenticate;
  /** Undefined until the client has first authenticated; '' if the cluster has no users. */
  #token: string | undefined;
  #plain: Metadata = NONE;
  #withLeader: Metadata = LEADER;
  #pending: Promise<void> | undefined;

  /** `token` was issued elsewhere, and is shown until a server refuses it. */
  constructor(user: User | undefined, token: string | undefined, authenticate: Authenticate) {
    this.#user = user;
    this.#authenticate = authenticate;
    if (token !== undefined) this.#take(token);
  }

  get hasUser(): boolean {
    return this.#user !== undefined;
  }

  /**
   * True if a request that met a change of users or roles can simply be sent again. That is so without a token: the server
   * then identifies the caller by its certificate, each time anew.
   */
  survivesAuthChange(extra: CallOptions['metadata']): boolean {
    const hasToken =
      this.#token !== undefined || pairsOf(extra)?.some(([name]) => TOKEN_FIELDS.test(name)) === true;
    return !hasToken;
  }

  /** A token must be had first: {@link renew}. */
  get isNeeded(): boolean {
    return this.#user !== undefined && this.#token === undefined;
  }

  /** The current token. A request remembers it, to identify the authentication with which it was sent. */
  get token(): string | undefined {
    return this.#token;
  }

  metadata(requireLeader: boolean, extra: CallOptions['metadata']): Metadata {
    return joined(requireLeader ? this.#withLeader : this.#plain, extra);
  }

  /** Authenticates, unless the client has already done so since it sent the token `used`. */
  renew(used: string | undefined): Promise<void> {
    if (this.#token !== used && this.#token !== undefined) return Promise.resolve();
    this.#pending ??= this.#logIn().finally(() => {
      this.#pending = undefined;
    });
    return this.#pending;
  }

  /** Makes the next call authenticate first, unless the client has already done so since it sent the token `used`. */
  forget(used: string | undefined): void {
    if (this.#user !== undefined && this.#token === used) this.#token = undefined;
  }

  async #logIn(): Promise<void> {
    const user = this.#user;
    if (user === undefined) return;
    let token = '';
    try {
      token = await this.#authenticate(user);
    } catch (error) {
      // A cluster without users serves every caller.
      if (!(error instanceof EtcdError) || error.reason !== 'AUTH_NOT_ENABLED') throw error;
    }
    this.#take(token);
  }

  #take(token: string): void {
    this.#token = token;
    const field = ['token', token] as const;
    this.#plain = token === '' ? NONE : Object.freeze([field]);
    this.#withLeader = token === '' ? LEADER : Object.freeze([REQUIRE_LEADER, field]);
  }
}
