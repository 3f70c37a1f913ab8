/** Signed, self-contained tokens, which no member has to remember (JSON web tokens, RFC 7519). */
export interface TokenSigner {
  /** False if there is only a key to verify with. */
  readonly canSign: boolean;
  /** A token with the user that logged in, and the revision of users and roles. */
  sign(user: string, authRevision: number): Promise<string>;
  /** The login in a token; undefined if it is expired or not ours. */
  verify(token: string): Promise<SignedLogin | undefined>;
}

export interface SignedLogin {
  readonly user: string;
  readonly authRevision: number;
  /** Milliseconds since the Unix epoch; Infinity if the token never expires. */
  readonly expiresAt: number;
}
