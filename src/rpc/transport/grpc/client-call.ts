/** One RPC on the client: the stream and its call in one object. Unary calls and streams differ in their callbacks. */
import { EMPTY_BYTES } from '../../../base/stdx/index.ts';
import { Http2Stream } from '../http2/stream.ts';
import type { MessageAssembler } from './message-assembler.ts';

/** `message[start, end)` is the response when `status` is 0; the receiver may keep the bytes. */
export type UnaryDone = (
  status: number,
  statusMessage: string,
  message: Uint8Array,
  start: number,
  end: number,
) => void;

/** Decides a call's turn at the server's stream limit. */
export const CallKind = { STREAM: 0, READ: 1, WRITE: 2 } as const;
export type CallKind = (typeof CallKind)[keyof typeof CallKind];

/** A call that can be cancelled. */
export interface ClientCall {
  /** Resets the stream; the call ends with CANCELLED. */
  cancel(): void;
  readonly finished: boolean;
  /** True if the call failed before the server began it, so that it can safely be retried elsewhere. */
  readonly untouched: boolean;
  /** On the connection's clock; Infinity without one. */
  readonly deadlineAt: number;
}

export interface ClientStream extends ClientCall {
  /** Sends one message (the bytes are copied). False when the server reads too slowly: wait for `onDrain`. */
  send(message: Uint8Array, start: number, end: number): boolean;
  /** No more messages from us. */
  halfClose(): void;
  /** Stops and resumes reading the server's messages; flow control holds the server back. */
  pause(): void;
  resume(): void;
  /** Bytes sent and not yet handed to the connection. */
  readonly bufferedBytes: number;
  onMessage: ((message: Uint8Array, start: number, end: number) => void) | undefined;
  /** The call is over; called once. */
  onStatus: ((status: number, statusMessage: string) => void) | undefined;
  onDrain: (() => void) | undefined;
  /** Receives the size of the input that a pause has left undelivered, whenever it changes. */
  onPausedInput: ((bytes: number) => void) | undefined;
}

/** The connection as its calls need it. */
export interface ClientCallOwner {
  send(call: GrpcClientCall, message: Uint8Array, start: number, end: number): boolean;
  halfClose(call: GrpcClientCall): void;
  writeEnd(call: GrpcClientCall): void;
  cancelCall(call: GrpcClientCall): void;
  resumeCall(call: GrpcClientCall): void;
}

export class GrpcClientCall extends Http2Stream implements ClientStream {
  readonly kind: CallKind;
  readonly owner: ClientCallOwner;
  /** Defined for a unary call. */
  readonly onDone: UnaryDone | undefined;
  finished = false;
  untouched = false;
  headSeen = false;
  paused = false;
  deadlineAt = Number.POSITIVE_INFINITY;
  uncreditedBytes = 0;
  /** The status that came while messages were held back by a pause; -1 for none. */
  heldStatus = -1;
  heldMessage = '';
  assembler: MessageAssembler | undefined = undefined;
  /** The response of a unary call, kept until its trailers arrive. */
  answer: Uint8Array = EMPTY_BYTES;
  responseStart = 0;
  responseEnd = 0;
  answered = false;
  onMessage: ((message: Uint8Array, start: number, end: number) => void) | undefined = undefined;
  onStatus: ((status: number, statusMessage: string) => void) | undefined = undefined;
  onDrain: (() => void) | undefined = undefined;
  onPausedInput: ((bytes: number) => void) | undefined = undefined;

  constructor(kind: CallKind, recvWindow: number, owner: ClientCallOwner, onDone: UnaryDone | undefined) {
    super(0, 0, recvWindow);
    this.kind = kind;
    this.owner = owner;
    this.onDone = onDone;
  }

  get bufferedBytes(): number {
    return this.queuedBytes;
  }

  send(message: Uint8Array, start: number, end: number): boolean {
    return this.finished ? true : this.owner.send(this, message, start, end);
  }

  halfClose(): void {
    if (!this.finished) this.owner.halfClose(this);
  }

  cancel(): void {
    if (!this.finished) this.owner.cancelCall(this);
  }

  notePausedInput(moreBytes: number): void {
    this.uncreditedBytes += moreBytes;
    this.onPausedInput?.(this.uncreditedBytes);
  }

  pause(): void {
    this.paused = true;
  }

  resume(): void {
    if (!this.paused) return;
    this.paused = false;
    this.owner.resumeCall(this);
  }

  override writeEnd(): void {
    this.endPending = false;
    this.owner.writeEnd(this);
  }

  override drained(): void {
    if (!this.finished) this.onDrain?.();
  }
}
