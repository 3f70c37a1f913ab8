import type { Piece } from '../stdx/index.js';

/**
 * The receiver of a request's answer, once it is applied on this member. A call of the transport is one as it stands.
 * Bytes given to `reply` are valid during the call only.
 */
export interface Waiter {
  reply(message: Uint8Array, start: number, end: number): void;
  /** {@link reply} of a long answer, in pieces that do not change any more; without it they are joined. */
  replyPieces?(pieces: readonly Piece[]): void;
  finish(code: number, message: string): void;
  /** The caller has gone: a request that was not begun need not be. */
  readonly finished?: boolean;
}
