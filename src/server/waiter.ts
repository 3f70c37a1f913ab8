import type { PhaseRecorder } from '../platform/index.js';
import type { Piece } from '../stdx/index.js';

/**
 * Receives the response to a request once it is applied on this member. A transport call implements this interface
 * directly. The bytes passed to `reply` are valid only during the call.
 */
export interface Waiter extends PhaseRecorder {
  reply(message: Uint8Array, start: number, end: number): void;
  /** Like {@link reply}, for a long response in immutable pieces. If this method is absent, the pieces are joined. */
  replyPieces?(pieces: readonly Piece[]): void;
  finish(code: number, message: string): void;
  /** True if the caller is gone, so a request that has not started may be skipped. `finish` is still called. */
  readonly finished?: boolean;
  /**
   * Set if the member cannot tell whether the caller still waits. Until this time, the request may wait for a stream, or be
   * proposed again after a transfer of the leadership. It is not proposed again after the leader has failed.
   */
  readonly staleAt?: number | undefined;
}
