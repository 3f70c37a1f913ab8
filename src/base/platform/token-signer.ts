/** Signed, self-contained tokens, which no member has to remember (JSON web tokens, RFC 7519). */
export interface TokenSigner {
  /** False if there is only a key to verify with. */
  readonly canSign: boolean;
  /** Creates a token that names the authenticated user and the revision of users and roles. */
  sign(user: string, authRevision: number): Promise<string>;
  /** Resolves with the credentials in a token, or with undefined if the token has expired or fails verification. */
  verify(token: string): Promise<SignedLogin | undefined>;
}

export interface SignedLogin {
  readonly user: string;
  readonly authRevision: number;
  /** Milliseconds since the Unix epoch; Infinity if the token never expires. */
  readonly expiresAt: number;
}
