import type { PhaseRecorder } from '../../base/platform/index.ts';
import type { Piece } from '../../base/stdx/index.ts';

/** The client's side of a request, which decides whether it may still be proposed. A transport call fits this interface. */
export interface Requester {
  /** True if the caller is gone, so a request that has not started is skipped. Its waiter's `finish` is still called. */
  readonly finished?: boolean;
  /** When the request arrived, on the member's clock. The request timeout runs from then. */
  readonly arrivedAt?: number | undefined;
  /** The client's timeout. It runs from the request's arrival, or ends at `deadlineAt` if that is earlier. Only a client's call has one. */
  readonly timeoutMs?: number | undefined;
  /** The end of that timeout, counted from the request's headers. */
  readonly deadlineAt?: number | undefined;
  /** True if the call names no deadline, and a proxy may hide that its client has left. */
  readonly mayLeaveUnseen?: boolean | undefined;
  /** True if an HTTP/1.1 client has sent a FIN, which finishes its call although it may not have left. */
  readonly isHalfClosed?: boolean;
  metadata?(name: string): string | undefined;
}

/**
 * Receives the response to a request once it is applied on this member. A transport call implements this interface
 * directly. The bytes passed to `reply` are valid only during the call.
 */
export interface Waiter extends PhaseRecorder, Requester {
  reply(message: Uint8Array, start: number, end: number): void;
  /** Like {@link reply}, for a long response in immutable pieces. If this method is absent, the pieces are joined. */
  replyPieces?(pieces: readonly Piece[]): void;
  finish(code: number, message: string): void;
  /** The call that this waiter stands for. By default the waiter is its own requester. */
  readonly call?: Requester | undefined;
  /**
   * Set if the member cannot tell whether the caller still waits. Until this time, the request may wait for a stream, or be
   * proposed again after a transfer of the leadership. It is not proposed again after the leader has failed.
   */
  readonly staleAt?: number | undefined;
}
