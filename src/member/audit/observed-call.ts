/** A call that shows an observer what its handler receives and responds, and otherwise behaves as the call that it wraps. */
import type { Phase } from '../../base/platform/index.ts';
import type { Piece } from '../../base/stdx/index.ts';
import { type ServerCall, Status, type StreamCall } from '../../rpc/transport/index.ts';
import { ResponseReader } from './response-reader.ts';

export interface CallObserver {
  /** False while responses are of no interest, which saves reading them. */
  readonly awaitsResponse: boolean;
  onRequest(request: Uint8Array): void;
  onPut(lease: bigint): void;
  /** The reader is valid only during the call. */
  onResponse(response: ResponseReader): void;
  /** Called once, unless a unary call gets its response. */
  onEnd(code: number, message: string): void;
}

/** The transport ends the call of a handler that throws, and does not tell the wrapper. */
export function rethrow(observer: CallObserver, error: unknown): never {
  observer.onEnd(Status.INTERNAL, 'internal error');
  throw error;
}

type OnMessage = StreamCall['onMessage'];

export class ObservedCall implements StreamCall {
  onCancel: (() => void) | undefined = undefined;
  /** A unary call has the members of a stream too, but its handler uses none of them. */
  readonly #call: StreamCall & { readonly isHalfClosed?: boolean };
  readonly #observer: CallObserver;
  #onMessage: OnMessage = undefined;

  constructor(call: ServerCall, observer: CallObserver) {
    this.#call = call as StreamCall;
    this.#observer = observer;
    call.onCancel = () => {
      observer.onEnd(Status.CANCELLED, 'the client cancelled the call, left, or reached its deadline');
      this.onCancel?.();
    };
  }

  get onMessage(): OnMessage {
    return this.#onMessage;
  }

  set onMessage(handle: OnMessage) {
    this.#onMessage = handle;
    this.#call.onMessage =
      handle &&
      ((message, start, end) => {
        this.#observer.onRequest(message.subarray(start, end));
        try {
          handle(message, start, end);
        } catch (error) {
          rethrow(this.#observer, error);
        }
      });
  }

  reply(message: Uint8Array, start: number, end: number): void {
    if (this.#isObserved) this.#observer.onResponse(ResponseReader.of(message, start, end));
    this.#call.reply(message, start, end);
  }

  replyPieces(pieces: readonly Piece[]): void {
    if (this.#isObserved) this.#observer.onResponse(ResponseReader.ofPieces(pieces));
    this.#call.replyPieces(pieces);
  }

  send(message: Uint8Array, start: number, end: number): boolean {
    if (this.#isObserved) this.#observer.onResponse(ResponseReader.of(message, start, end));
    return this.#call.send(message, start, end);
  }

  sendPieces(pieces: readonly Piece[]): boolean {
    if (this.#isObserved) this.#observer.onResponse(ResponseReader.ofPieces(pieces));
    return this.#call.sendPieces(pieces);
  }

  finish(code: number, message: string): void {
    if (!this.#call.finished) this.#observer.onEnd(code, message);
    this.#call.finish(code, message);
  }

  finishSilently(): void {
    if (!this.#call.finished) this.#observer.onEnd(0, '');
    this.#call.finishSilently?.();
  }

  markUnprocessed(): void {
    this.#call.markUnprocessed?.();
  }

  notePut(lease: bigint): void {
    this.#observer.onPut(lease);
  }

  get #isObserved(): boolean {
    return this.#observer.awaitsResponse && !this.#call.finished;
  }

  get path(): StreamCall['path'] {
    return this.#call.path;
  }

  get timeoutMs(): StreamCall['timeoutMs'] {
    return this.#call.timeoutMs;
  }

  get deadlineAt(): StreamCall['deadlineAt'] {
    return this.#call.deadlineAt;
  }

  get mayLeaveUnseen(): StreamCall['mayLeaveUnseen'] {
    return this.#call.mayLeaveUnseen;
  }

  get arrivedAt(): StreamCall['arrivedAt'] {
    return this.#call.arrivedAt;
  }

  get remoteAddress(): StreamCall['remoteAddress'] {
    return this.#call.remoteAddress;
  }

  get source(): StreamCall['source'] {
    return this.#call.source;
  }

  get certificate(): StreamCall['certificate'] {
    return this.#call.certificate;
  }

  get trace(): StreamCall['trace'] {
    return this.#call.trace;
  }

  get finished(): StreamCall['finished'] {
    return this.#call.finished;
  }

  get hasRoom(): StreamCall['hasRoom'] {
    return this.#call.hasRoom;
  }

  get bufferedBytes(): StreamCall['bufferedBytes'] {
    return this.#call.bufferedBytes;
  }

  get isMetered(): boolean {
    return this.#call.isMetered === true;
  }

  get joinsPieces(): boolean {
    return this.#call.joinsPieces === true;
  }

  get isHalfClosed(): boolean {
    return this.#call.isHalfClosed === true;
  }

  get roomBytes(): number | undefined {
    return this.#call.roomBytes;
  }

  get onHalfClose(): (() => void) | undefined {
    return this.#call.onHalfClose;
  }

  set onHalfClose(handle: (() => void) | undefined) {
    this.#call.onHalfClose = handle;
  }

  get onDrain(): (() => void) | undefined {
    return this.#call.onDrain;
  }

  set onDrain(handle: (() => void) | undefined) {
    this.#call.onDrain = handle;
  }

  set queueBytesHigh(bytes: number) {
    this.#call.queueBytesHigh = bytes;
  }

  metadata(name: string): string | undefined {
    return this.#call.metadata(name);
  }

  enter(phase: Phase, detail?: unknown): void {
    this.#call.enter?.(phase, detail);
  }

  whenRoom(next: () => void): void {
    this.#call.whenRoom(next);
  }

  pause(): void {
    this.#call.pause();
  }

  resume(): void {
    this.#call.resume();
  }
}
