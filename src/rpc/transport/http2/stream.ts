/** A stream of any kind (RFC 9113, section 5). Server calls and client calls extend it. */
import { STREAM_QUEUE_BYTES_HIGH } from './limits.ts';
import type { Place } from './send-order.ts';
import type { SendQueue } from './send-queue.ts';

export abstract class Http2Stream {
  /** 0 until a client call that had to wait is opened. */
  id: number;
  /** Bytes we may still send. A change of the peer's settings can make it negative (section 6.9.2). */
  sendWindow: number;
  /** Bytes the peer may still send. */
  recvWindow: number;
  /** Bytes consumed and not credited yet; negative if credit was given in advance. */
  recvConsumed = 0;
  /** The peer has sent END_STREAM. */
  remoteClosed = false;
  /** We have sent the headers of a response that is not written in one piece. */
  headersSent = false;
  /** We have sent END_STREAM. */
  localClosed = false;
  /** The connection does not know the stream any more. */
  gone = false;
  /** Message bytes that wait for a window or a slow peer. */
  queue: SendQueue | undefined = undefined;
  /** The stream's place in the send order, while it is waiting to send. */
  place: Place<Http2Stream> | undefined = undefined;
  /** Once the queue is empty, `writeEnd` is due. */
  endPending = false;
  /** A sender of many messages must wait once this many bytes are queued. */
  queueBytesHigh = STREAM_QUEUE_BYTES_HIGH;
  /** `drained` is due when the queue is short. */
  wantsDrain = false;
  /** True if it may stay open for as long as the peer wants. Only the table of streams sets this. */
  isOpenEnded = false;

  /** The memory of the stream with its headers, if the peer chose them. */
  get ownBytes(): number {
    return 0;
  }

  constructor(id: number, sendWindow: number, recvWindow: number) {
    this.id = id;
    this.sendWindow = sendWindow;
    this.recvWindow = recvWindow;
  }

  get queuedBytes(): number {
    return this.queue === undefined ? 0 : this.queue.bytes;
  }

  /** Sends what ends our side (trailers, or an empty frame with END_STREAM). */
  abstract writeEnd(): void;

  /** The rest of a message is lost. Only a server sends messages from files, so only its calls need this. */
  abort(): void {}

  /** Called once the connection has forgotten the stream. */
  removed(): void {}

  /** Called when the send queue can accept data again. */
  abstract drained(): void;
}
