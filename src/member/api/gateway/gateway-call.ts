/** An RPC without a gRPC connection, which services see like any other call. Its requests and responses are JSON. */
import type { Clock, Phase, PhaseMark, Timer } from '../../../base/platform/index.ts';
import { discardPieces, lengthOfPieces, MalformedError, type Piece } from '../../../base/stdx/index.ts';
import {
  type CallSource,
  type CallTrace,
  type ClientCounter,
  type MethodCounters,
  type MethodHandler,
  type SlowCalls,
  Status,
  type StreamCall,
} from '../../../rpc/transport/index.ts';
import type { Caller } from './caller.ts';

/** Receives a call's response. */
export interface CallResponse {
  /** Bytes that the client has not taken yet. */
  readonly bufferedBytes: number;
  /** Sends one message, whose bytes are valid only during the call. Returns whether the buffer can take more. */
  message(bytes: Uint8Array, start: number, end: number): boolean;
  /** Like {@link message}, for pieces that do not change any more. */
  pieces(pieces: readonly Piece[]): boolean;
  /** The call has ended with a status (0 is OK). */
  end(code: number, message: string): void;
}

export interface CallParts {
  readonly path: string;
  readonly handler: MethodHandler;
  readonly caller: Caller;
  /** Shared with the calls that come by gRPC. */
  readonly counters: MethodCounters;
  readonly client?: ClientCounter;
  readonly clock: Clock;
  readonly answer: CallResponse;
  /** Without it the call is not reported if it is slow. */
  readonly slowCalls?: SlowCalls | undefined;
  /** Called when a handler throws anything but a `MalformedError`, which is a bug. */
  readonly onHandlerError: (error: unknown, path: string) => void;
}

/** Timers take 31 bits of milliseconds. */
const TIMER_MS_MAX = 2_000_000_000;

export class GatewayCall implements StreamCall {
  finished = false;
  readonly hasRoom = true;
  onCancel: (() => void) | undefined;
  onMessage: ((message: Uint8Array, start: number, end: number) => void) | undefined;
  onHalfClose: (() => void) | undefined;
  onDrain: (() => void) | undefined;
  /** Called when the call accepts no more messages, for whatever reason. */
  onOver: (() => void) | undefined;
  /** Called when the service accepts messages again. */
  onResume: (() => void) | undefined;
  paused = false;
  isMetered = false;
  dispatchedAt = 0;
  requestBytes = 0;
  receiveMs = 0;
  endMessage = '';
  mark: PhaseMark | undefined;
  firstPhase: Phase | undefined;
  firstDetail: unknown;
  trace: CallTrace | undefined;
  #sentBytes = 0;
  #isCounted = false;
  readonly #parts: CallParts;
  #deadline: Timer | undefined;
  readonly #startedAt: number;

  constructor(parts: CallParts) {
    this.#parts = parts;
    this.#startedAt = parts.clock.now();
    const { timeoutMs } = parts.caller;
    if (timeoutMs > TIMER_MS_MAX) return;
    this.#deadline = parts.clock.setTimer(Math.max(0, Math.ceil(timeoutMs)), () =>
      this.fail(Status.DEADLINE_EXCEEDED, 'context deadline exceeded'),
    );
  }

  get path(): string {
    return this.#parts.path;
  }

  get timeoutMs(): number {
    return this.#parts.caller.timeoutMs;
  }

  get deadlineAt(): number {
    return this.#startedAt + this.timeoutMs;
  }

  get mayLeaveUnseen(): boolean {
    return this.#parts.caller.request?.isHttp1 === true && this.timeoutMs === Number.POSITIVE_INFINITY;
  }

  get arrivedAt(): number {
    return this.#parts.caller.request?.arrivedAt ?? Math.max(this.#startedAt, this.dispatchedAt);
  }

  get isHalfClosed(): boolean {
    return this.#parts.caller.request?.isHalfClosed === true;
  }

  get remoteAddress(): string {
    return this.#parts.caller.remoteAddress;
  }

  get origin(): StreamCall['origin'] {
    return this.#parts.caller.origin;
  }

  get source(): CallSource | undefined {
    return this.#parts.caller.source;
  }

  get bufferedBytes(): number {
    return this.#parts.answer.bufferedBytes;
  }

  get head(): CallParts {
    return this.#parts;
  }

  enter(phase: Phase, detail?: unknown): void {
    if (this.dispatchedAt !== 0 && !this.finished) this.#parts.slowCalls!.enter(this, phase, detail);
  }

  metadata(name: string): string | undefined {
    return this.#parts.caller.metadata(name);
  }

  reply(message: Uint8Array, start: number, end: number): void {
    this.send(message, start, end);
    this.finish(Status.OK, '');
  }

  replyPieces(pieces: readonly Piece[]): void {
    this.sendPieces(pieces);
    this.finish(Status.OK, '');
  }

  whenRoom(next: () => void): void {
    next();
  }

  send(message: Uint8Array, start: number, end: number): boolean {
    if (this.finished) return true;
    this.#countSent(end - start);
    return this.#parts.answer.message(message, start, end);
  }

  sendPieces(pieces: readonly Piece[]): boolean {
    if (this.finished) {
      discardPieces(pieces);
      return true;
    }
    this.#countSent(lengthOfPieces(pieces));
    return this.#parts.answer.pieces(pieces);
  }

  finish(code: number, message: string): void {
    if (this.finished) return;
    this.endMessage = message;
    this.#over(code);
    this.#parts.answer.end(code, message);
  }

  pause(): void {
    this.paused = true;
  }

  resume(): void {
    if (!this.paused) return;
    this.paused = false;
    this.onResume?.();
  }

  /** Hands a stream to its service, before any message. */
  open(): void {
    const { handler } = this.#parts;
    if (handler.kind !== 'stream') return;
    this.#countStart();
    this.#guarded(() => handler.handle(this));
  }

  /** Hands a message to the service. */
  deliver(message: Uint8Array): void {
    if (this.finished) return;
    const { handler, counters, slowCalls } = this.#parts;
    if (!this.#isCounted) this.#countStart();
    if (handler.kind === 'unary') this.dispatchedAt = slowCalls?.begin() ?? 0;
    this.requestBytes = message.length;
    counters.received++;
    counters.receivedBytes += message.length;
    this.#guarded(() => {
      if (handler.kind === 'unary') handler.handle(this, message, 0, message.length);
      else this.onMessage?.(message, 0, message.length);
    });
  }

  halfClose(): void {
    if (!this.finished) this.#guarded(() => this.onHalfClose?.());
  }

  drained(): void {
    if (!this.finished) this.#guarded(() => this.onDrain?.());
  }

  /** Ends the call from outside, with a status for the client. */
  fail(code: number, message: string): void {
    if (this.finished) return;
    this.finish(code, message);
    this.#guarded(() => this.onCancel?.());
  }

  /** The client is gone. */
  cancel(): void {
    if (this.finished) return;
    this.#over(Status.CANCELLED);
    this.#guarded(() => this.onCancel?.());
  }

  #over(code: number): void {
    this.finished = true;
    this.#deadline?.cancel();
    this.onOver?.();
    const { clock, counters } = this.#parts;
    const seconds = (clock.now() - this.#startedAt) / 1000;
    if (this.#isCounted) {
      counters.countEnd(code, this.endMessage, this.timeoutMs);
      counters.times.of(code).observe(seconds);
      counters.handlingSeconds?.observe(seconds);
    }
    if (this.dispatchedAt !== 0) this.#parts.slowCalls!.report(this, code, this.#sentBytes);
    else this.trace?.end(code, this.endMessage);
  }

  /** As over gRPC, a unary call counts once its request has arrived. */
  #countStart(): void {
    const { counters, client } = this.#parts;
    this.#isCounted = true;
    counters.started++;
    if (client !== undefined) client.count++;
  }

  #countSent(bytes: number): void {
    this.#sentBytes = bytes;
    this.#parts.counters.sent++;
    this.#parts.counters.sentBytes += bytes;
  }

  #guarded(run: () => void): void {
    try {
      run();
    } catch (error) {
      if (error instanceof MalformedError) {
        this.finish(Status.INTERNAL, `grpc: error unmarshalling request: ${error.message}`);
        return;
      }
      this.finish(Status.INTERNAL, 'internal error');
      this.#parts.onHandlerError(error, this.path);
    }
  }
}
