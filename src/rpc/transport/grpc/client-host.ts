/**
 * Calls of one client connection. As on the server, the common unary call is one pass each way: head and
 * message are written to the output buffer together, and a response that is one DATA frame is handed on from
 * the input buffer. Calls above the server's stream limit wait here, with their messages in their queues.
 */

import { readUint32BE, Status } from '../../../base/stdx/index.ts';
import type { Http2Connection } from '../http2/connection.ts';
import type { ConnectionHost } from '../http2/connection-host.ts';
import { ErrorCode, Flag, FRAME_HEADER_BYTES, FrameType, putFrameHeader } from '../http2/frame.ts';
import type { HeaderField } from '../http2/hpack-table.ts';
import { FAR_STREAM_WINDOW_BYTES, WINDOW_BYTES_LIMIT } from '../http2/limits.ts';
import { MESSAGE_PREFIX_BYTES, putMessage } from '../http2/sender.ts';
import { CallKind, type ClientCallOwner, GrpcClientCall, type UnaryDone } from './client-call.ts';
import type { ClientOptions } from './client-options.ts';
import { Deadlines } from './deadlines.ts';
import { EXPECTED_BYTES_MAX, WAITING_CALLS_MAX } from './limits.ts';
import { Assembly, MessageAssembler } from './message-assembler.ts';
import type { Metadata } from './metadata.ts';
import { RequestBlocks } from './request-blocks.ts';
import { statusOfReset } from './reset-status.ts';
import { parseResponseHead, type ResponseHead, statusOfHttp } from './response-head.ts';
import { hasRoomFor, WaitingCalls } from './waiting-calls.ts';

const NO_METADATA: Metadata = Object.freeze([]);

const DEADLINE_TEXT = 'context deadline exceeded';

export class ClientHost implements ConnectionHost<GrpcClientCall, ResponseHead>, ClientCallOwner {
  readonly #options: ClientOptions;
  readonly #maxRecvMessageBytes: number;
  readonly #deadlines: Deadlines<GrpcClientCall>;
  readonly #onClosed: (reason: string) => void;
  /** Called when a ping was answered. */
  pong: (() => void) | undefined;
  #connection!: Http2Connection<GrpcClientCall, ResponseHead>;
  #blocks!: RequestBlocks;
  #nextId = 1;
  readonly #waiting = new WaitingCalls();
  /** The calls that the server has ended, and whose last messages wait for their readers. */
  readonly #unread = new Set<GrpcClientCall>();
  #isReady = false;
  #willOpenWaiting = false;
  /** Why new calls are refused: the server sent GOAWAY, the connection closed, or the stream ids ran out. */
  #refusal: string | undefined;

  constructor(options: ClientOptions, onClosed: (reason: string) => void) {
    this.#options = options;
    this.#maxRecvMessageBytes = options.maxRecvMessageBytes ?? WINDOW_BYTES_LIMIT;
    this.#onClosed = onClosed;
    this.#deadlines = new Deadlines(
      options.clock,
      () => this.#allCalls(),
      (call) => this.#expire(call),
    );
  }

  attach(connection: Http2Connection<GrpcClientCall, ResponseHead>): void {
    this.#connection = connection;
    this.#blocks = new RequestBlocks(connection.encoder, {
      scheme: this.#options.scheme ?? 'http',
      authority: this.#options.authority,
      userAgent: this.#options.userAgent ?? 'quoin',
    });
  }

  get callCount(): number {
    return this.#connection.streamCount + this.#waiting.count + this.#unread.size;
  }

  /** True while new calls are taken. */
  get usable(): boolean {
    return this.#refusal === undefined && !this.#connection.closed;
  }

  // --- requests --------------------------------------------------------------------------------------------------

  unary(
    path: string,
    message: Uint8Array,
    metadata: Metadata | undefined,
    onDone: UnaryDone,
    timeoutMs: number,
    isRead: boolean,
  ): GrpcClientCall {
    const kind = isRead ? CallKind.READ : CallKind.WRITE;
    const call = new GrpcClientCall(kind, this.#connection.streamWindowBytes, this, onDone);
    if (!this.#begin(call, path, metadata ?? NO_METADATA, timeoutMs, message)) return call;
    if (!call.localClosed) this.#connection.sender.message(call, message, 0, message.length, true);
    return call;
  }

  stream(path: string, metadata: Metadata | undefined, timeoutMs: number, isRead: boolean): GrpcClientCall {
    const kind = isRead ? CallKind.READ : CallKind.STREAM;
    const call = new GrpcClientCall(kind, this.#connection.streamWindowBytes, this, undefined);
    this.#begin(call, path, metadata ?? NO_METADATA, timeoutMs, undefined);
    return call;
  }

  /** Opens the call, or lets it wait. False if it has failed at once. */
  #begin(
    call: GrpcClientCall,
    path: string,
    metadata: Metadata,
    timeoutMs: number,
    message: Uint8Array | undefined,
  ): boolean {
    const refusal = this.#connection.closed ? 'connection closed' : this.#refusal;
    if (
      refusal !== undefined ||
      (this.#waiting.count >= WAITING_CALLS_MAX && call.kind !== CallKind.STREAM)
    ) {
      call.finished = true;
      call.untouched = true;
      const text = refusal ?? 'too many calls are waiting for the server';
      this.#options.clock.defer(() => this.#report(call, Status.UNAVAILABLE, text));
      return false;
    }
    if (timeoutMs !== Number.POSITIVE_INFINITY) call.deadlineAt = this.#deadlines.begin(timeoutMs);
    const { streamCount, peer } = this.#connection;
    if (this.#waiting.count === 0 && hasRoomFor(call.kind, streamCount, peer.maxConcurrentStreams)) {
      this.#open(call, path, metadata, timeoutMs, message);
    } else {
      this.#waiting.add(call, path, metadata);
      if (call.kind !== CallKind.WRITE) this.#openWaitingSoon();
    }
    return true;
  }

  #open(
    call: GrpcClientCall,
    path: string,
    metadata: Metadata,
    timeoutMs: number,
    message: Uint8Array | undefined,
  ): void {
    const connection = this.#connection;
    const sender = connection.sender;
    call.id = this.#nextId;
    connection.lastOpened = call.id;
    this.#nextId += 2;
    if (this.#nextId > WINDOW_BYTES_LIMIT) this.#refusal = 'the connection has no stream IDs left';
    call.sendWindow = connection.peer.initialWindowBytes;
    connection.addStream(call);
    const block = this.#blocks.fixed(path, metadata, timeoutMs);
    if (block === undefined) {
      sender.headersFrom(call.id, this.#blocks.extended(path, metadata, timeoutMs), false);
      return;
    }
    const count = message === undefined ? 0 : MESSAGE_PREFIX_BYTES + message.length;
    if (message === undefined || !sender.fits(call, count)) {
      sender.headers(call.id, block, block.length, false);
      return;
    }
    const out = sender.out;
    out.reserve(2 * FRAME_HEADER_BYTES + block.length + count);
    const buf = out.buf;
    let at = putFrameHeader(buf, out.len, block.length, FrameType.HEADERS, Flag.END_HEADERS, call.id);
    for (let i = 0; i < block.length; i++) buf[at++] = block[i]!;
    at = putFrameHeader(buf, at, count, FrameType.DATA, Flag.END_STREAM, call.id);
    out.len = putMessage(buf, at, message, 0, message.length);
    sender.active = true;
    sender.window -= count;
    call.sendWindow -= count;
    call.localClosed = true;
  }

  /** Opens waiting calls as far as the server's limit allows. */
  #openWaiting(): void {
    const connection = this.#connection;
    while (this.usable) {
      const next = this.#waiting.take(connection.streamCount, connection.peer.maxConcurrentStreams);
      if (next === undefined) return;
      const { call, path, metadata } = next;
      const leftMs = call.deadlineAt - this.#options.clock.now();
      if (leftMs <= 0) {
        this.#expire(call);
        continue;
      }
      this.#open(call, path, metadata, leftMs, undefined);
      if (call.queuedBytes > 0) connection.sender.streamOpened(call);
      else if (call.endPending) call.writeEnd();
    }
    if (!connection.closed) this.#failWaiting(this.#refusal!);
  }

  /** Calls often time out or are cancelled together. The next one would then be sent only to be reset. */
  #openWaitingSoon(): void {
    if (this.#willOpenWaiting || this.#waiting.count === 0) return;
    this.#willOpenWaiting = true;
    this.#options.clock.defer(() => {
      this.#willOpenWaiting = false;
      this.#openWaiting();
    });
  }

  /** They have not begun, so they can be retried on another connection. */
  #failWaiting(reason: string): void {
    const calls = this.#waiting.all();
    for (const call of calls) this.#waiting.remove(call);
    for (const call of calls) this.#finish(call, Status.UNAVAILABLE, reason);
  }

  send(call: GrpcClientCall, message: Uint8Array, start: number, end: number): boolean {
    const sender = this.#connection.sender;
    sender.message(call, message, start, end, false);
    return !sender.shouldWait(call);
  }

  halfClose(call: GrpcClientCall): void {
    if (call.localClosed || call.endPending) return;
    if (call.id === 0 || call.queuedBytes > 0) call.endPending = true;
    else this.writeEnd(call);
  }

  writeEnd(call: GrpcClientCall): void {
    if (!call.gone) this.#connection.sender.endStream(call);
  }

  cancelCall(call: GrpcClientCall): void {
    this.#abort(call, Status.CANCELLED, 'context canceled');
  }

  /** Aborts a call from our side, and informs both the server and the caller. */
  #abort(call: GrpcClientCall, status: number, message: string): void {
    if (call.id === 0) this.#connection.sender.drop(call);
    else this.#connection.reset(call, ErrorCode.CANCEL);
    this.#finish(call, status, message);
  }

  // --- responses
  // -------------------------------------------------------------------------------------------------

  parseHead(fields: readonly HeaderField[], overflowed: boolean): ResponseHead {
    return parseResponseHead(fields, overflowed);
  }

  onHead(_id: number, call: GrpcClientCall | undefined, head: ResponseHead, endStream: boolean): void {
    if (call === undefined || call.finished) return;
    if (head.malformed) {
      this.#abort(call, Status.INTERNAL, 'malformed response headers');
      return;
    }
    if (endStream) {
      this.#onTrailers(call, head);
      return;
    }
    if (head.httpStatus >= 100 && head.httpStatus < 200) return;
    if (call.headSeen) {
      this.#abort(call, Status.INTERNAL, 'malformed response headers');
      return;
    }
    call.headSeen = true;
    if (head.httpStatus === 200 && head.isGrpc) return;
    const text = `unexpected HTTP status code received from server: ${head.httpStatus}`;
    this.#abort(call, statusOfHttp(head.httpStatus), text);
  }

  #onTrailers(call: GrpcClientCall, head: ResponseHead): void {
    if (head.grpcStatus >= 0) {
      this.#complete(call, head.grpcStatus, head.grpcMessage);
      return;
    }
    if (head.httpStatus >= 0 && head.httpStatus !== 200) {
      const text = `unexpected HTTP status code received from server: ${head.httpStatus}`;
      this.#complete(call, statusOfHttp(head.httpStatus), text);
      return;
    }
    this.#complete(call, Status.INTERNAL, 'server closed the stream without sending trailers');
  }

  onData(call: GrpcClientCall, buf: Uint8Array, start: number, end: number, endStream: boolean): void {
    if (call.finished) return;
    const length = end - start - MESSAGE_PREFIX_BYTES;
    if (
      call.assembler === undefined &&
      call.onDone !== undefined &&
      !call.answered &&
      length >= 0 &&
      length <= this.#maxRecvMessageBytes &&
      buf[start] === 0 &&
      readUint32BE(buf, start + 1) === length
    ) {
      this.#respond(call, buf, start + MESSAGE_PREFIX_BYTES, end);
      if (!endStream) {
        this.#connection.windows.consume(call, end - start);
        return;
      }
    } else {
      call.assembler ??= new MessageAssembler(this.#maxRecvMessageBytes);
      call.assembler.feed(buf, start, end);
      if (call.paused) call.notePausedInput(end - start);
      else this.#connection.windows.consume(call, end - start);
      this.#deliver(call, call.assembler);
      if (!call.paused && call.assembler.announcedBytes <= EXPECTED_BYTES_MAX) call.assembler.expectRest();
      this.#inviteRest(call, call.assembler);
    }
    if (endStream) this.#complete(call, Status.INTERNAL, 'server closed the stream without sending trailers');
  }

  /** A small window limits what a paused call holds, and must not slow down a long message that is being read. */
  #inviteRest(call: GrpcClientCall, { missingBytes }: MessageAssembler): void {
    if (!call.paused && missingBytes > 0 && this.#options.streamWindowBytes !== undefined)
      this.#connection.windows.invite(call, missingBytes, FAR_STREAM_WINDOW_BYTES);
  }

  #respond(call: GrpcClientCall, buf: Uint8Array, start: number, end: number): void {
    call.answer = buf;
    call.responseStart = start;
    call.responseEnd = end;
    call.answered = true;
  }

  #deliver(call: GrpcClientCall, assembler: MessageAssembler): void {
    while (!call.finished && !call.paused) {
      const result = assembler.next();
      if (result === Assembly.NONE) return;
      if (result === Assembly.TOO_LARGE) {
        const text = `received message larger than max (${assembler.announcedBytes} vs. ${this.#maxRecvMessageBytes})`;
        this.#abort(call, Status.RESOURCE_EXHAUSTED, text);
        return;
      }
      if (assembler.flag !== 0) {
        this.#abort(call, Status.INTERNAL, 'compressed message, but no compression was offered');
        return;
      }
      if (call.onDone === undefined) call.onMessage?.(assembler.message, assembler.start, assembler.end);
      else this.#respond(call, assembler.message, assembler.start, assembler.end);
    }
  }

  resumeCall(call: GrpcClientCall): void {
    if (call.finished) return;
    const assembler = call.assembler;
    if (assembler !== undefined) {
      this.#deliver(call, assembler);
      if (call.finished) return;
      // Undelivered bytes earn no credit, so a receiver that pauses after each message gets one window at a
      // time.
      const delivered = call.uncreditedBytes - (call.paused ? assembler.unreadBytes : 0);
      if (delivered > 0) {
        call.notePausedInput(-delivered);
        this.#connection.windows.consume(call, delivered);
      }
      this.#inviteRest(call, assembler);
    }
    if (call.heldStatus >= 0 && !call.paused) this.#complete(call, call.heldStatus, call.heldMessage);
  }

  /** The server has ended the call. */
  #complete(call: GrpcClientCall, status: number, message: string): void {
    const connection = this.#connection;
    if (call.localClosed) connection.remove(call);
    else connection.reset(call, ErrorCode.NO_ERROR);
    if (call.paused && call.assembler?.midMessage === true) {
      call.heldStatus = status;
      call.heldMessage = message;
      // Its reader may wait for another call before it reads on, so the stream is free already.
      this.#unread.add(call);
      this.#openWaitingSoon();
      return;
    }
    if (status === Status.OK && call.assembler?.midMessage === true) {
      this.#finish(call, Status.INTERNAL, 'unexpected end of the response');
    } else if (status === Status.OK && call.onDone !== undefined && !call.answered) {
      this.#finish(call, Status.INTERNAL, 'no response message before the trailers');
    } else {
      this.#finishByServer(call, status, message);
    }
  }

  /** Servers have many ways to end a call at its deadline, and may do so before this side's timer fires. */
  #finishByServer(call: GrpcClientCall, status: number, message: string): void {
    const isLate = status !== Status.OK && this.#options.clock.now() >= call.deadlineAt;
    if (isLate) this.#finish(call, Status.DEADLINE_EXCEEDED, DEADLINE_TEXT);
    else this.#finish(call, status, message);
  }

  #finish(call: GrpcClientCall, status: number, message: string): void {
    if (call.finished) return;
    call.finished = true;
    if (call.heldStatus >= 0) this.#unread.delete(call);
    if (call.id === 0) {
      call.untouched = true;
      this.#waiting.remove(call);
    } else {
      this.#openWaitingSoon();
    }
    this.#report(call, status, message);
    if (this.#refusal !== undefined && this.callCount === 0) this.#connection.end(this.#refusal);
  }

  #report(call: GrpcClientCall, status: number, message: string): void {
    if (call.onDone === undefined) call.onStatus?.(status, message);
    else call.onDone(status, message, call.answer, call.responseStart, call.responseEnd);
  }

  // --- connection ------------------------------------------------------------------------------------------------

  onReset(call: GrpcClientCall, errorCode: number): void {
    const text = `stream terminated by RST_STREAM with error code: ${errorCode}`;
    if (errorCode === ErrorCode.REFUSED_STREAM) call.untouched = true;
    this.#finishByServer(call, statusOfReset(errorCode), text);
  }

  onRoom(): void {}

  /** A ping was answered. */
  onPong(): void {
    this.pong?.();
  }

  onSettings(): void {
    if (!this.#isReady) {
      this.#isReady = true;
      this.#options.onReady?.();
    }
    this.#openWaiting();
  }

  /**
   * Calls above the last id were not begun and can be retried elsewhere. The others complete on this
   * connection.
   */
  onGoAway(lastStreamId: number, errorCode: number, text: string): void {
    this.#refusal = `the server is closing the connection: error code ${errorCode}${text === '' ? '' : `, ${text}`}`;
    const refusal = this.#refusal;
    this.#failWaiting(refusal);
    for (const call of this.#connection.streams()) {
      if (call.id <= lastStreamId) continue;
      this.#connection.remove(call);
      call.untouched = true;
      this.#finish(call, Status.UNAVAILABLE, refusal);
    }
    if (this.callCount === 0) this.#connection.end(refusal);
  }

  onClosed(reason: string): void {
    this.#deadlines.stop();
    const why = this.#refusal ?? reason;
    for (const call of this.#allCalls()) this.#finish(call, Status.UNAVAILABLE, why);
    this.#onClosed(why);
  }

  #allCalls(): GrpcClientCall[] {
    return [...this.#connection.streams(), ...this.#waiting.all(), ...this.#unread];
  }

  #expire(call: GrpcClientCall): void {
    if (!call.finished) this.#abort(call, Status.DEADLINE_EXCEEDED, DEADLINE_TEXT);
  }
}
