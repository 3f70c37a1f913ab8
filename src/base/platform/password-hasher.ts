/** Hashing is deliberately slow, so it never runs on the main thread. */
export interface PasswordHasher {
  /** A salted bcrypt hash as its usual text. At most 72 bytes of password count. */
  hash(password: string): Promise<Uint8Array>;
  /**
   * True if the password matches the hash. False also if `stored` is not a valid hash, or if `hasLeft` is true when the
   * comparison would begin.
   */
  matches(password: string, stored: Uint8Array, hasLeft?: () => boolean): Promise<boolean>;
}
