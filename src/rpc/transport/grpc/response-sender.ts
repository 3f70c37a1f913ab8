/**
 * Sends a server connection's responses: headers, messages, trailers and stream ends.
 *
 * A response that fits the windows is written at once, as three consecutive frames. If the caller has not
 * ended its side by then, the stream is reset, but only just before the next flush, because END_STREAM often
 * arrives in the same event-loop iteration.
 */
import { copyBytes, heldBytesOfPieces, type Piece, Status } from '../../../base/stdx/index.ts';
import type { Http2Connection } from '../http2/connection.ts';
import { ErrorCode, Flag, FRAME_HEADER_BYTES, FrameType, putFrameHeader } from '../http2/frame.ts';
import { QueueContent } from '../http2/send-queue.ts';
import { MESSAGE_PREFIX_BYTES, putMessage, type Sender } from '../http2/sender.ts';
import { SharedPiece } from '../http2/shared-piece.ts';
import type { ConnectionSource } from './connection-source.ts';
import { PLAIN_CONTENT_TYPE, type RequestHead } from './request-head.ts';
import { ResponseBlocks } from './response-blocks.ts';
import type { GrpcServerCall } from './server-call.ts';

const WHOLE_RESPONSE_FRAMES_BYTES = 3 * FRAME_HEADER_BYTES + MESSAGE_PREFIX_BYTES;

export class ResponseSender {
  readonly #connection: Http2Connection<GrpcServerCall, RequestHead>;
  readonly #sender: Sender;
  readonly #source: ConnectionSource;
  readonly #blocks: ResponseBlocks;
  readonly #onIdle: () => void;
  /** Answered calls whose caller has not ended its side. */
  #lateEnds: GrpcServerCall[] = [];

  /** `onIdle` is called when the last stream is gone, and `onRoom` when withdrawn responses have made room. */
  constructor(
    connection: Http2Connection<GrpcServerCall, RequestHead>,
    source: ConnectionSource,
    onIdle: () => void,
    onRoom: () => void,
  ) {
    this.#source = source;
    this.#connection = connection;
    this.#sender = connection.sender;
    this.#blocks = new ResponseBlocks(connection.encoder);
    this.#onIdle = onIdle;
    connection.sender.out.beforeFlush = () => {
      if (this.#sender.withdrawReset(connection.encoder)) onRoom();
      this.#resetLateEnds();
    };
  }

  close(): void {
    this.#lateEnds = [];
    // This closes the files of unsent messages.
    for (const call of this.#connection.streams()) this.#sender.drop(call);
    this.#source.close();
  }

  reply(call: GrpcServerCall, message: Uint8Array, start: number, end: number): void {
    const sender = this.#sender;
    const count = MESSAGE_PREFIX_BYTES + end - start;
    if (call.headersSent || call.head.contentType !== PLAIN_CONTENT_TYPE || !sender.fits(call, count)) {
      this.#sendHead(call);
      sender.message(call, message, start, end, false);
      this.#source.noteSent(call, count);
      if (call.queuedBytes > 0) call.endPending = true;
      else this.trailers(call);
      return;
    }
    const out = sender.out;
    const head = this.#blocks.head();
    const ok = this.#blocks.ok();
    out.reserve(WHOLE_RESPONSE_FRAMES_BYTES + head.length + end - start + ok.length);
    const buf = out.buf;
    let at = putFrameHeader(buf, out.len, head.length, FrameType.HEADERS, Flag.END_HEADERS, call.id);
    for (let i = 0; i < head.length; i++) buf[at++] = head[i]!;
    at = putFrameHeader(buf, at, count, FrameType.DATA, 0, call.id);
    at = putMessage(buf, at, message, start, end);
    at = putFrameHeader(buf, at, ok.length, FrameType.HEADERS, Flag.END_HEADERS | Flag.END_STREAM, call.id);
    copyBytes(buf, at, ok, 0, ok.length);
    out.len = at + ok.length;
    sender.window -= count;
    call.sendWindow -= count;
    sender.active = true;
    this.#closeLocal(call);
  }

  /** {@link reply} of a long message in pieces that do not change any more. */
  replyPieces(call: GrpcServerCall, pieces: readonly Piece[]): void {
    this.#sendHead(call);
    this.#sender.pieces(call, pieces, QueueContent.LONG_RESPONSE);
    this.#source.noteSent(call, heldBytesOfPieces(pieces));
    if (call.queuedBytes > 0) call.endPending = true;
    else this.trailers(call);
  }

  send(call: GrpcServerCall, message: Uint8Array, start: number, end: number): boolean {
    this.#sendHead(call);
    const sender = this.#sender;
    sender.message(call, message, start, end, false);
    this.#source.noteSent(call, end - start);
    return this.#hasRoom(call);
  }

  /** {@link send} of a long message in pieces that do not change any more. */
  sendPieces(call: GrpcServerCall, pieces: readonly Piece[]): boolean {
    this.#sendHead(call);
    // A shared piece counts itself, and what is left is short.
    const isShared = pieces.at(-1) instanceof SharedPiece;
    this.#sender.pieces(call, pieces, isShared ? QueueContent.SHORT : QueueContent.LONG_MESSAGE);
    this.#source.noteSent(call, heldBytesOfPieces(pieces));
    return this.#hasRoom(call);
  }

  /** A stream whose own window is used up waits for its reader, which may make other calls before it reads on. */
  #hasRoom(call: GrpcServerCall): boolean {
    if (call.sendWindow < call.queuedBytes) this.#source.markOpenEnded(call);
    return !this.#sender.shouldWait(call);
  }

  trailers(call: GrpcServerCall): void {
    if (call.gone) return;
    if (call.isUnprocessed) {
      this.#connection.reset(call, ErrorCode.REFUSED_STREAM);
      return call.owner.onReset(call);
    }
    if (call.isSilent) {
      // The caller still counts the stream, so the announced limit must keep a place for it.
      call.isOpenEnded = false;
      return this.#closeLocal(call);
    }
    const sender = this.#sender;
    if (call.headersSent && call.endCode === Status.OK && call.endMessage === '') {
      const ok = this.#blocks.ok();
      sender.headers(call.id, ok, ok.length, true);
    } else {
      const httpStatus = call.headersSent ? undefined : (call.head.refusal?.httpStatus ?? 200);
      sender.headersFrom(
        call.id,
        this.#blocks.status(call.endCode, call.endMessage, httpStatus, call.head.contentType),
        true,
      );
    }
    this.#closeLocal(call);
  }

  /** Sends the headers of a plain HTTP response. */
  httpHead(call: GrpcServerCall, status: number, fields: readonly (readonly [string, string])[]): void {
    if (call.gone) return;
    this.#sender.headersFrom(call.id, this.#blocks.http(status, fields), false);
  }

  data(call: GrpcServerCall, bytes: Uint8Array): boolean {
    if (call.gone || bytes.length === 0) return true;
    this.#sender.data(call, bytes);
    this.#source.noteSent(call, bytes.length);
    this.#source.noteKept(0);
    return !this.#sender.shouldWait(call);
  }

  endData(call: GrpcServerCall): void {
    if (call.gone) return;
    this.#sender.endStream(call);
    this.#closeLocal(call);
  }

  #sendHead(call: GrpcServerCall): void {
    if (call.headersSent) return;
    call.headersSent = true;
    const sender = this.#sender;
    const contentType = call.head.contentType;
    if (contentType === PLAIN_CONTENT_TYPE) {
      const head = this.#blocks.head();
      sender.headers(call.id, head, head.length, false);
    } else {
      sender.headersFrom(call.id, this.#blocks.headOf(contentType), false);
    }
  }

  #closeLocal(call: GrpcServerCall): void {
    call.localClosed = true;
    if (call.remoteClosed) this.remove(call);
    else this.#lateEnds.push(call);
  }

  /**
   * Resets answered streams that the caller has not ended. END_STREAM often arrives in the same iteration,
   * and then no reset is needed.
   */
  #resetLateEnds(): void {
    const calls = this.#lateEnds;
    if (calls.length === 0) return;
    this.#lateEnds = [];
    for (const call of calls) {
      if (call.gone) continue;
      if (!call.remoteClosed) this.#connection.reset(call, ErrorCode.NO_ERROR);
      this.remove(call);
    }
  }

  remove(call: GrpcServerCall): void {
    this.#connection.remove(call);
    if (this.#connection.streamCount === 0) this.#onIdle();
  }
}
