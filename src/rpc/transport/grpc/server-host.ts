/**
 * Calls of one server connection: from header lists and DATA to handlers, and back.
 *
 * The common unary call is one DATA frame with one whole message: it goes to its handler from the input
 * buffer, and if the response fits the windows, headers, message and trailers are written to the output
 * buffer in one go. All else (a message over several frames, compression, responses that must wait) takes the
 * slower paths below.
 */
import type { ClientCertificate } from '../../../base/platform/index.ts';
import { assert, lengthOfPieces, MalformedError, type Piece, Status } from '../../../base/stdx/index.ts';
import type { Http2Connection } from '../http2/connection.ts';
import type { ConnectionHost } from '../http2/connection-host.ts';
import { ErrorCode } from '../http2/frame.ts';
import type { HeaderField } from '../http2/hpack-table.ts';
import { UNSENT_BYTES_MAX } from '../http2/limits.ts';
import { MESSAGE_PREFIX_BYTES } from '../http2/sender.ts';
import type { StreamLimit } from '../http2/stream-limit.ts';
import type { StreamHandler, UnaryHandler } from './call.ts';
import { countEnd, countSent, countStart, reportCancel, reportEnd } from './call-accounting.ts';
import { CallCounters } from './call-counters.ts';
import { ConnectionSource } from './connection-source.ts';
import { Deadlines } from './deadlines.ts';
import { HeldCalls } from './held-calls.ts';
import { HeldRequests } from './held-requests.ts';
import { HttpServerCall } from './http-call.ts';
import { RESET_WAIT_MS } from './limits.ts';
import { Assembly, MessageAssembler } from './message-assembler.ts';
import { isOneMessage, refuseFlag } from './message-encoding.ts';
import { parseRequestHead, type RequestHead, withOtherTimeout } from './request-head.ts';
import { ResponseSender } from './response-sender.ts';
import { GrpcServerCall, type ServerCallOwner } from './server-call.ts';
import type { ServerOptions } from './server-options.ts';
import type { SlowCalls } from './slow-calls.ts';

export class ServerHost implements ConnectionHost<GrpcServerCall, RequestHead>, ServerCallOwner {
  readonly #options: ServerOptions;
  readonly #counters: CallCounters;
  readonly slowCalls: SlowCalls | undefined;
  readonly #deadlines: Deadlines<GrpcServerCall>;
  readonly #onPong: (payload: number) => void;
  readonly #onIdle: () => void;
  #connection!: Http2Connection<GrpcServerCall, RequestHead>;
  #responses!: ResponseSender;
  #held!: HeldCalls;
  #requests!: HeldRequests;
  source!: ConnectionSource;
  #lastHead: RequestHead | undefined;

  constructor(options: ServerOptions, onPong: (payload: number) => void, onIdle: () => void) {
    this.#options = options;
    this.#counters = options.counters ?? new CallCounters();
    this.slowCalls = options.slowCalls;
    this.#onPong = onPong;
    this.#onIdle = onIdle;
    this.#deadlines = new Deadlines(
      options.clock,
      () => this.#connection.streams(),
      (call) => this.#expire(call),
    );
  }

  /** The connection is constructed with its host, so it is attached afterwards, before any event. */
  attach(connection: Http2Connection<GrpcServerCall, RequestHead>, limit: StreamLimit): void {
    this.#connection = connection;
    this.source = new ConnectionSource(connection, limit, this.#options);
    this.#requests = new HeldRequests(connection, this.source, this.#options);
    this.#responses = new ResponseSender(connection, this.source, this.#onIdle, () => this.onRoom());
    this.#held = new HeldCalls(connection, (call, buf, start, end) => {
      call.enter('handle');
      this.#handle(call, call.head.handler!.handle as UnaryHandler, buf, start, end);
    });
  }

  get remoteAddress(): string {
    return this.#connection.remoteAddress;
  }

  get certificate(): ClientCertificate | undefined {
    return this.#options.certificate;
  }

  get lastHeadBytes(): number {
    return this.#lastHead?.bytes ?? 0;
  }

  // --- requests --------------------------------------------------------------------------------------------------

  parseHead(fields: readonly HeaderField[], overflowed: boolean): RequestHead {
    const similar = this.#lastHead && !overflowed ? withOtherTimeout(this.#lastHead, fields) : undefined;
    if (similar !== undefined) return similar;
    this.#lastHead = parseRequestHead(fields, overflowed, this.#options, this.#counters);
    return this.#lastHead;
  }

  onHead(id: number, known: GrpcServerCall | undefined, head: RequestHead, endStream: boolean): void {
    if (known !== undefined) {
      this.#onTrailers(known, head, endStream);
      return;
    }
    const connection = this.#connection;
    if (head.errorCode !== ErrorCode.NO_ERROR) {
      connection.refuse(id, head.errorCode);
      return;
    }
    if (head.isHttp) return this.#openHttp(id, head, endStream);
    const { peer, streamWindowBytes } = connection;
    const call = new GrpcServerCall(id, peer.initialWindowBytes, streamWindowBytes, head, this);
    call.remoteClosed = endStream;
    this.source.add(call);
    if (head.timeoutMs !== Number.POSITIVE_INFINITY) {
      call.deadlineAt = this.#deadlines.begin(head.timeoutMs);
    }
    if (head.handler === undefined) this.#refuse(call);
    else if (this.source.admits(call)) this.startCall(call);
  }

  startCall(call: GrpcServerCall): void {
    const handler = call.head.handler!;
    this.source.noteBegun(call);
    if (handler.kind === 'stream' && !call.finished) this.#open(call, handler.handle);
    this.resumeCall(call);
  }

  /**
   * A plain HTTP request cannot wait until the connection has capacity, since its response may be endless. It is
   * refused and may be retried.
   */
  #openHttp(id: number, head: RequestHead, endStream: boolean): void {
    if (this.#connection.sender.unsentBytes > UNSENT_BYTES_MAX) {
      this.onFlood('too many unread responses');
      return this.#connection.refuse(id, ErrorCode.REFUSED_STREAM);
    }
    const { peer, streamWindowBytes } = this.#connection;
    const windows = { send: peer.initialWindowBytes, receive: streamWindowBytes };
    const call = new HttpServerCall(id, windows, head, this, this.#responses);
    call.remoteClosed = endStream;
    this.source.add(call);
    this.#guard(call, () => {
      this.#options.onHttpCall?.(call);
      if (endStream && !call.finished) call.onHalfClose?.();
    });
  }

  /** An error while a request of plain HTTP is answered is a bug. */
  #guard(call: HttpServerCall, respond: () => void): void {
    try {
      respond();
    } catch (error) {
      this.#connection.reset(call, ErrorCode.INTERNAL_ERROR);
      call.finished = true;
      this.#options.onHandlerError?.(error, call.path);
    }
  }

  #onTrailers(call: GrpcServerCall, head: RequestHead, endStream: boolean): void {
    if (!endStream || head.hasPseudo) {
      this.#connection.reset(call, ErrorCode.PROTOCOL_ERROR);
      this.#cancel(call);
      return;
    }
    if (!call.isHeld) this.#ended(call);
  }

  onData(call: GrpcServerCall, buf: Uint8Array, start: number, end: number, endStream: boolean): void {
    const handler = call.head.handler;
    if (
      endStream &&
      handler !== undefined &&
      handler.kind === 'unary' &&
      call.assembler === undefined &&
      !(call.dispatched || call.isQueued) &&
      isOneMessage(buf, start, end, this.#options.maxRecvMessageBytes)
    ) {
      this.#dispatch(call, handler.handle, buf, start + MESSAGE_PREFIX_BYTES, end);
      return;
    }
    if (call.finished) {
      if (endStream) this.#ended(call);
      return;
    }
    if (call instanceof HttpServerCall) {
      this.#guard(call, () => call.takeBody(buf, start, end, endStream));
      this.#requests.noteBody(call);
      return;
    }
    this.#assemble(call, buf, start, end);
    if (!endStream || call.isHeld) return;
    if (start < end || !call.mayBeCancelling) this.#ended(call);
    else this.#options.clock.setTimer(RESET_WAIT_MS, () => this.resumeCall(call));
  }

  #dispatch(call: GrpcServerCall, handle: UnaryHandler, buf: Uint8Array, start: number, end: number): void {
    if (call.finished) return;
    call.dispatched = true;
    call.requestBytes = end - start;
    countStart(call, this.#options.clock);
    const { counters } = call.head;
    counters.received++;
    counters.receivedBytes += end - start;
    if (this.slowCalls !== undefined) {
      call.dispatchedAt = this.slowCalls.begin();
      if (call.mark !== undefined) this.slowCalls.noteReceived(call);
    }
    if (this.#held.park(call, buf, start, end)) call.enter('send');
    else this.#handle(call, handle, buf, start, end);
  }

  #handle(call: GrpcServerCall, handle: UnaryHandler, buf: Uint8Array, start: number, end: number): void {
    call.countInService(true);
    try {
      handle(call, buf, start, end);
    } catch (error) {
      this.#thrown(call, error);
    }
  }

  #open(call: GrpcServerCall, handle: StreamHandler): void {
    countStart(call, this.#options.clock);
    call.countInService(true);
    try {
      handle(call);
    } catch (error) {
      this.#thrown(call, error);
    }
  }

  #assemble(call: GrpcServerCall, buf: Uint8Array, start: number, end: number): void {
    call.assembler ??= new MessageAssembler(
      this.#options.maxRecvMessageBytes,
      this.#options.intake !== undefined,
    );
    call.assembler.feed(buf, start, end);
    if (call.isHeld) call.uncreditedBytes += end - start;
    else call.recvConsumed += end - start;
    this.#deliver(call, call.assembler, end - start);
    if (!call.dispatched && !call.isQueued && call.mark === undefined && call.head.handler?.kind === 'unary')
      this.slowCalls?.enter(call, 'receive');
  }

  /** Hands on the whole messages there are, as long as the call takes them. */
  #deliver(call: GrpcServerCall, assembler: MessageAssembler, arrivedBytes: number): void {
    while (!call.finished && !call.isHeld && !this.#connection.closed) {
      const result = assembler.next();
      if (result === Assembly.NONE) break;
      if (result === Assembly.TOO_LARGE) {
        const max = this.#options.maxRecvMessageBytes;
        const text = `grpc: received message larger than max (${assembler.announcedBytes} vs. ${max})`;
        this.finish(call, Status.RESOURCE_EXHAUSTED, text);
        break;
      }
      this.#message(call, assembler);
    }
    if (call.finished || call.gone) return;
    this.#requests.noteInput(call, arrivedBytes);
    if (call.heldBytes === 0 || !this.#requests.isExcessive) return;
    this.onFlood('too many unfinished requests');
    this.#connection.reset(call, ErrorCode.ENHANCE_YOUR_CALM);
    this.#cancel(call);
  }

  #message(call: GrpcServerCall, assembler: MessageAssembler): void {
    const handler = call.head.handler;
    assert(handler !== undefined, 'calls that take messages have a handler');
    // Further messages on a unary call are ignored, as by grpc-go.
    if (handler.kind === 'unary' && call.dispatched) return;
    const { flag, message, start, end } = assembler;
    const refusal = flag === 0 ? undefined : refuseFlag(flag, call.head.encoding);
    if (refusal !== undefined) this.finish(call, refusal.code, refusal.message);
    else if (flag === 0) this.#take(call, message, start, end);
    else this.#inflate(call, message.subarray(start, end));
  }

  #inflate(call: GrpcServerCall, bytes: Uint8Array): void {
    const inflated = this.#requests.inflate(call, bytes, () => {
      this.#inflate(call, call.compressed!.bytes);
      if (call.compressed === undefined) this.resumeCall(call);
    });
    if (inflated instanceof Uint8Array) this.#take(call, inflated, 0, inflated.length);
    else if (inflated !== undefined) this.abort(call, inflated.code, inflated.message);
  }

  #take(call: GrpcServerCall, message: Uint8Array, start: number, end: number): void {
    const handler = call.head.handler!;
    this.#requests.noteMessage(call, handler.kind === 'unary' ? end - start : 0);
    if (handler.kind === 'unary') {
      this.#dispatch(call, handler.handle, message, start, end);
      return;
    }
    call.hasMessage = true;
    call.head.counters.received++;
    call.head.counters.receivedBytes += end - start;
    try {
      call.onMessage?.(message, start, end);
    } catch (error) {
      this.#thrown(call, error);
    }
  }

  /** The caller has ended its side and all its messages were delivered. */
  #ended(call: GrpcServerCall): void {
    if (call.finished) {
      if (call.localClosed) this.#responses.remove(call);
      return;
    }
    const handler = call.head.handler;
    if (call.assembler?.midMessage === true) {
      // These are grpc-go's error texts: it reads the prefix first, then the message.
      this.finish(call, Status.UNKNOWN, call.assembler.prefixRead ? 'unexpected EOF' : 'EOF');
    } else if (handler !== undefined && handler.kind === 'unary') {
      if (!call.dispatched) this.finish(call, Status.UNKNOWN, 'EOF');
    } else {
      try {
        call.onHalfClose?.();
      } catch (error) {
        this.#thrown(call, error);
      }
    }
  }

  resumeCall(call: GrpcServerCall): void {
    if (call.finished || call.gone) return;
    if (call.head.isHttp) return this.#requests.noteBody(call);
    const assembler = call.assembler;
    if (assembler !== undefined) {
      this.#deliver(call, assembler, 0);
      if (call.finished) return;
      this.#creditDelivered(call, assembler);
    }
    if (call.remoteClosed && !call.isHeld && !call.finished) this.#ended(call);
  }

  /**
   * Gives the caller credit for what came while the call was paused, but not for what waits here still: a handler that
   * pauses again after each message takes no more than a window at a time.
   */
  #creditDelivered(call: GrpcServerCall, assembler: MessageAssembler): void {
    const delivered = call.uncreditedBytes - (call.isHeld ? assembler.unreadBytes : 0);
    if (delivered <= 0) return;
    call.uncreditedBytes -= delivered;
    call.recvConsumed += delivered;
    this.#requests.noteInput(call, 0);
  }

  // --- responses -------------------------------------------------------------------------------------------------

  reply(call: GrpcServerCall, message: Uint8Array, start: number, end: number): void {
    this.#replied(call, end - start);
    this.#responses.reply(call, message, start, end);
    reportEnd(call, Status.OK, end - start);
  }

  replyPieces(call: GrpcServerCall, pieces: readonly Piece[]): void {
    const bytes = lengthOfPieces(pieces);
    this.#replied(call, bytes);
    this.#responses.replyPieces(call, pieces);
    reportEnd(call, Status.OK, bytes);
  }

  #replied(call: GrpcServerCall, bytes: number): void {
    call.finished = true;
    call.countInService(false);
    if (call.assembler !== undefined) this.#requests.release(call);
    countSent(call, bytes);
    countEnd(call, Status.OK, this.#options.clock);
  }

  get hasRoom(): boolean {
    return this.#held.hasRoom;
  }

  whenRoom(call: GrpcServerCall, next: () => void): void {
    this.#held.whenRoom(call, next);
  }

  send(call: GrpcServerCall, message: Uint8Array, start: number, end: number): boolean {
    countSent(call, end - start);
    return this.#responses.send(call, message, start, end);
  }

  sendPieces(call: GrpcServerCall, pieces: readonly Piece[]): boolean {
    countSent(call, lengthOfPieces(pieces));
    return this.#responses.sendPieces(call, pieces);
  }

  writeTrailers(call: GrpcServerCall): void {
    this.slowCalls?.endSending(call, Status.OK);
    this.#responses.trailers(call);
  }

  finish(call: GrpcServerCall, code: number, message: string): void {
    if (call.finished) return;
    call.finished = true;
    call.countInService(false);
    call.endCode = code;
    call.endMessage = message;
    countEnd(call, code, this.#options.clock);
    reportEnd(call, code, 0);
    this.#requests.release(call);
    if (call.queuedBytes > 0) call.endPending = true;
    else this.#responses.trailers(call);
  }

  #refuse(call: GrpcServerCall): void {
    const refusal = call.head.refusal;
    assert(refusal !== undefined, 'a head without a handler says why');
    this.finish(call, refusal.code, refusal.message);
  }

  callDrained(call: GrpcServerCall): void {
    if (call.finished) return;
    try {
      call.onDrain?.();
    } catch (error) {
      this.#thrown(call, error);
    }
  }

  onRoom(): void {
    this.#held.release();
  }

  // --- ends ------------------------------------------------------------------------------------------------------

  onReset(call: GrpcServerCall): void {
    this.#cancel(call);
    if (this.#connection.streamCount === 0) this.#onIdle();
  }

  onSettings(): void {}

  /** A client that sends GOAWAY still waits for its responses. */
  onGoAway(_lastStreamId: number, errorCode: number, text: string): void {
    if (errorCode === ErrorCode.INADEQUATE_SECURITY) this.#options.onDistrusted?.(text);
  }

  onPong(payload: number): void {
    this.#requests.notePong(payload);
    this.#onPong(payload);
  }

  onFlood(reason: string): void {
    this.#options.onFlood?.(reason);
  }

  onClosed(): void {
    this.#deadlines.stop();
    this.#held.clear();
    this.#responses.close();
    for (const call of this.#connection.streams()) this.#cancel(call);
    this.#options.onConnectionClose?.();
  }

  #cancel(call: GrpcServerCall): void {
    this.#requests.release(call);
    if (call.finished) return this.slowCalls?.endSending(call, Status.CANCELLED);
    call.finished = true;
    if (!call.head.isHttp) countEnd(call, Status.CANCELLED, this.#options.clock);
    reportCancel(call);
    this.#notifyCancel(call);
  }

  #expire(call: GrpcServerCall): void {
    if (call.finished) {
      // The call has finished, but the caller is not reading the response.
      this.slowCalls?.endSending(call, Status.DEADLINE_EXCEEDED);
      if (call.queuedBytes > 0) this.#connection.reset(call, ErrorCode.CANCEL);
      return;
    }
    this.#connection.sender.drop(call);
    this.abort(call, Status.DEADLINE_EXCEEDED, 'context deadline exceeded');
  }

  abort(call: GrpcServerCall, code: number, message: string): void {
    this.finish(call, code, message);
    this.#notifyCancel(call);
  }

  #notifyCancel(call: GrpcServerCall): void {
    const onCancel = call.onCancel;
    call.onCancel = undefined;
    try {
      onCancel?.();
    } catch (error) {
      this.#thrown(call, error);
    }
  }

  #thrown(call: GrpcServerCall, error: unknown): void {
    if (error instanceof MalformedError) {
      this.finish(call, Status.INTERNAL, `grpc: error unmarshalling request: ${error.message}`);
      return;
    }
    const text = error instanceof Error ? error.message : String(error);
    this.#options.log?.log('error', 'request handler failed', { path: call.path, error: text });
    this.finish(call, Status.INTERNAL, 'internal error');
    this.#options.onHandlerError?.(error, call.path);
  }
}
