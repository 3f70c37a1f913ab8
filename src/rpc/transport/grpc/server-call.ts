/** One RPC on the server: the stream and its call in one object, as nearly every stream is a short call. */
import type { ClientCertificate, Phase, PhaseMark } from '../../../base/platform/index.ts';
import { discardPieces, type Piece } from '../../../base/stdx/index.ts';
import type { Claim } from '../claims.ts';
import { Http2Stream } from '../http2/stream.ts';
import type { Outlet } from '../unsent-bytes.ts';
import type { CallSource, CallTrace, StreamCall } from './call.ts';
import { OPEN_ENDED_CALL_BYTES } from './limits.ts';
import type { MessageAssembler } from './message-assembler.ts';
import { findMetadata } from './metadata.ts';
import type { RequestHead } from './request-head.ts';
import type { SlowCalls } from './slow-calls.ts';

/** The connection as its calls need it. */
export interface ServerCallOwner {
  readonly remoteAddress: string;
  readonly certificate: ClientCertificate | undefined;
  readonly slowCalls: SlowCalls | undefined;
  readonly source: CallSource &
    Outlet & {
      reset(call: GrpcServerCall): void;
      noteKept(bytes: number): void;
      noteRemoved(call: GrpcServerCall): void;
    };
  reply(call: GrpcServerCall, message: Uint8Array, start: number, end: number): void;
  readonly hasRoom: boolean;
  replyPieces(call: GrpcServerCall, pieces: readonly Piece[]): void;
  whenRoom(call: GrpcServerCall, next: () => void): void;
  send(call: GrpcServerCall, message: Uint8Array, start: number, end: number): boolean;
  sendPieces(call: GrpcServerCall, pieces: readonly Piece[]): boolean;
  finish(call: GrpcServerCall, code: number, message: string): void;
  /** Ends the call from outside, and tells its handler. */
  abort(call: GrpcServerCall, code: number, message: string): void;
  /** Sends the trailers that were waiting for the queue. */
  writeTrailers(call: GrpcServerCall): void;
  callDrained(call: GrpcServerCall): void;
  /** Begins a call that was queued. */
  startCall(call: GrpcServerCall): void;
  resumeCall(call: GrpcServerCall): void;
  onReset(call: GrpcServerCall): void;
}

function isOtherLibrary(call: GrpcServerCall): boolean {
  return /\b(?:quoin|grpc-(?:c|go|java))\b/.test(call.metadata('user-agent') ?? '');
}

export class GrpcServerCall extends Http2Stream implements StreamCall {
  readonly head: RequestHead;
  readonly owner: ServerCallOwner;
  finished = false;
  /** The handler of a unary call has its message. */
  dispatched = false;
  /** The handler of a stream has had a message. */
  hasMessage = false;
  paused = false;
  /** It waits in its connection's `CallQueue`. */
  isQueued = false;
  deadlineAt = Number.POSITIVE_INFINITY;
  /** When it came, if calls of its method are timed. */
  startedAt = 0;
  /**
   * When the handler received the message, by the per-iteration clock; 0 before that, or if calls are not
   * timed.
   */
  dispatchedAt = 0;
  /** When its head arrived, if the connection was held then. */
  heldSince: number | undefined = undefined;
  requestBytes = 0;
  /** How long the request took to arrive, in whole milliseconds. */
  receiveMs = 0;
  mark: PhaseMark | undefined = undefined;
  firstPhase: Phase | undefined = undefined;
  firstDetail: unknown = undefined;
  trace: CallTrace | undefined = undefined;
  /** Received while paused and not credited to the caller yet. */
  uncreditedBytes = 0;
  /** Bytes of unhandled input that the connection holds for this call without a grant. */
  heldBytes = 0;
  claim: Claim | undefined = undefined;
  isMetered = false;
  assembler: MessageAssembler | undefined = undefined;
  /** A compressed message that waits for memory or for its turn. */
  compressed: { readonly bytes: Uint8Array; readonly retry: () => void } | undefined = undefined;
  #keptBytes = 0;
  #isCountedInService = false;
  /** It ends without trailers. */
  isSilent = false;
  isUnprocessed = false;
  endCode = 0;
  endMessage = '';
  onCancel: (() => void) | undefined = undefined;
  onMessage: ((message: Uint8Array, start: number, end: number) => void) | undefined = undefined;
  onHalfClose: (() => void) | undefined = undefined;
  onDrain: (() => void) | undefined = undefined;

  constructor(id: number, sendWindow: number, recvWindow: number, head: RequestHead, owner: ServerCallOwner) {
    super(id, sendWindow, recvWindow);
    this.head = head;
    this.owner = owner;
  }

  override get ownBytes(): number {
    return this.head.bytes + this.#keptBytes;
  }

  noteKept(bytes: number): void {
    if (this.gone) return;
    this.#keptBytes += bytes;
    this.owner.source.noteKept(bytes);
  }

  /** While an open-ended call runs, its service counts its memory, and the connection only what exceeds that. */
  countInService(isCounted: boolean): void {
    if (!this.head.isOpenEnded || isCounted === this.#isCountedInService) return;
    this.#isCountedInService = isCounted;
    const bytes = Math.min(this.head.bytes, OPEN_ENDED_CALL_BYTES);
    this.noteKept(isCounted ? -bytes : bytes);
  }

  /** True while further messages must wait. */
  get isHeld(): boolean {
    return this.paused || this.isQueued || this.compressed !== undefined;
  }

  /**
   * A program on `node:http2` may have any user agent. But it leaves server push on, which proxies and most other libraries
   * turn off.
   */
  isFromNode(allowsPush: boolean): boolean {
    return allowsPush ? !isOtherLibrary(this) : /\bgrpc-node\b/.test(this.metadata('user-agent') ?? '');
  }

  /**
   * False for a caller that ends its side right after its requests, because that one waits for the answer, and for our own
   * client and gRPC's libraries for C, Go and Java, which cancel with a reset alone.
   */
  get mayBeCancelling(): boolean {
    if (this.head.handler?.kind !== 'stream' || (this.hasMessage && !this.headersSent)) return false;
    return !isOtherLibrary(this);
  }

  get path(): string {
    return this.head.path;
  }

  get timeoutMs(): number {
    return this.head.timeoutMs;
  }

  get arrivedAt(): number | undefined {
    return this.heldSince ?? (this.dispatchedAt === 0 ? undefined : this.dispatchedAt);
  }

  get remoteAddress(): string {
    return this.owner.remoteAddress;
  }

  get certificate(): ClientCertificate | undefined {
    return this.owner.certificate;
  }

  get source(): CallSource & Outlet {
    return this.owner.source;
  }

  /** True for a plain HTTP request of which more than one frame has arrived. */
  get hasLargeBody(): boolean {
    return false;
  }

  get bufferedBytes(): number {
    return this.queuedBytes;
  }

  get roomBytes(): number {
    return Math.max(0, this.sendWindow - this.queuedBytes);
  }

  metadata(name: string): string | undefined {
    const { head } = this;
    if (head.askedName !== name) {
      head.askedValue = findMetadata(head.fields, name);
      head.askedName = name;
    }
    return head.askedValue;
  }

  enter(phase: Phase, detail?: unknown): void {
    if (this.dispatchedAt !== 0 && !this.finished) this.owner.slowCalls!.enter(this, phase, detail);
  }

  reply(message: Uint8Array, start: number, end: number): void {
    if (!this.finished) this.owner.reply(this, message, start, end);
  }

  replyPieces(pieces: readonly Piece[]): void {
    if (this.finished) discardPieces(pieces);
    else this.owner.replyPieces(this, pieces);
  }

  get hasRoom(): boolean {
    return this.owner.hasRoom;
  }

  whenRoom(next: () => void): void {
    if (!this.finished) this.owner.whenRoom(this, next);
  }

  send(message: Uint8Array, start: number, end: number): boolean {
    return this.finished ? true : this.owner.send(this, message, start, end);
  }

  sendPieces(pieces: readonly Piece[]): boolean {
    if (!this.finished) return this.owner.sendPieces(this, pieces);
    discardPieces(pieces);
    return true;
  }

  finish(code: number, message: string): void {
    if (!this.finished) this.owner.finish(this, code, message);
  }

  finishSilently(): void {
    if (this.finished) return;
    this.isSilent = true;
    this.finish(0, '');
  }

  markUnprocessed(): void {
    this.isUnprocessed = !this.headersSent;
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
    this.owner.writeTrailers(this);
  }

  override abort(): void {
    this.owner.source.reset(this);
    this.owner.onReset(this);
  }

  override removed(): void {
    this.owner.source.noteRemoved(this);
  }

  override drained(): void {
    this.owner.callDrained(this);
  }
}
