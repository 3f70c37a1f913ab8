import type { Piece } from '../stdx/index.js';

/**
 * Receives the response to a request once it is applied on this member. A transport call implements this interface
 * directly. The bytes passed to `reply` are valid only during the call.
 */
export interface Waiter {
  reply(message: Uint8Array, start: number, end: number): void;
  /** Like {@link reply}, for a long response in immutable pieces. If this method is absent, the pieces are joined. */
  replyPieces?(pieces: readonly Piece[]): void;
  finish(code: number, message: string): void;
  /** True if the caller is gone, so a request that has not started may be skipped. `finish` is still called. */
  readonly finished?: boolean;
  /** Marks a request whose caller cannot be seen to leave. It outlasts only a transfer or a broken stream, and only until then. */
  readonly staleAt?: number | undefined;
}
