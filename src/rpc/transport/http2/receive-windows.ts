/** What the peer may send on a connection and on its streams (RFC 9113, section 6.9). */
import { writeRaw } from './control-frames.ts';
import { CONNECTION_WINDOW_BYTES, NARROW_STREAM_WINDOW_BYTES } from './limits.ts';
import type { Sender } from './sender.ts';
import { streamWindowFrame } from './settings.ts';
import type { Http2Stream } from './stream.ts';

/** Sizes a connection's window. Credit cannot be taken back, so a new size takes effect as the old credit is used. */
export interface WindowSizer {
  readonly initialBytes: number;
  /** The most that the streams' window may be. */
  readonly streamBytesMax: number;
  /** Called whenever half of the window has been used. */
  nextBytes(bytes: number): number;
}

export class ReceiveWindows {
  /** The size of the connection's window. */
  sizeBytes: number;
  readonly #sender: Sender;
  readonly #sizer: WindowSizer | undefined;
  readonly #wideBytes: number;
  /** The streams' window while no message waits for memory. */
  readonly #usualBytes: number;
  /**
   * The streams' window as last announced. Their `recvWindow` always counts from the wide one, because the peer uses that
   * until it has seen a change.
   */
  streamBytes: number;
  #leftBytes: number;
  #withheldBytes = 0;

  constructor(sender: Sender, streamWindowBytes: number, sizer: WindowSizer | undefined) {
    this.#sender = sender;
    this.#sizer = sizer;
    this.#wideBytes = streamWindowBytes;
    this.#usualBytes = Math.min(streamWindowBytes, sizer?.streamBytesMax ?? streamWindowBytes);
    this.streamBytes = this.#usualBytes;
    this.sizeBytes = sizer?.initialBytes ?? Math.max(CONNECTION_WINDOW_BYTES, streamWindowBytes);
    this.#leftBytes = this.sizeBytes;
  }

  /** True if a message of one frame may not fit, so that its rest must be invited. */
  get isReduced(): boolean {
    return this.streamBytes < this.#wideBytes;
  }

  get isNarrow(): boolean {
    return this.streamBytes === NARROW_STREAM_WINDOW_BYTES;
  }

  /** Counts DATA. Returns false if the peer has exceeded the connection's window. */
  take(count: number): boolean {
    this.#leftBytes -= count;
    return this.#leftBytes >= 0;
  }

  /** Refills the connection's window if half of it is used. */
  refill(): void {
    const taken = this.#leftBytes + this.#withheldBytes;
    if (2 * taken > this.sizeBytes) return;
    if (this.#sizer !== undefined) this.sizeBytes = this.#sizer.nextBytes(this.sizeBytes);
    if (this.sizeBytes <= taken) return;
    this.#leftBytes += this.sizeBytes - taken;
    this.#sender.windowUpdate(0, this.sizeBytes - taken);
  }

  /** Keeps back, or with a negative count gives back, credit that receiving DATA has earned on the connection. */
  withhold(count: number): void {
    this.#withheldBytes += count;
    this.refill();
  }

  /** Bytes of a stream have been consumed: the peer may send as many more. */
  consume(stream: Http2Stream, count: number): void {
    stream.recvConsumed += count;
    if (stream.recvConsumed >= this.streamBytes / 2) this.#credit(stream, stream.recvConsumed);
  }

  /** Lets the peer send the `missingBytes` of a message, up to `aheadBytes` at a time, whatever the streams' window is. */
  invite(stream: Http2Stream, missingBytes: number, aheadBytes: number): void {
    const left = stream.recvWindow - this.#wideBytes + this.streamBytes;
    if (left < Math.min(missingBytes, aheadBytes / 2))
      this.#credit(stream, Math.min(missingBytes, aheadBytes) - left);
  }

  /**
   * Narrows the window of all streams, including the open ones, whose windows may become negative (section 6.9.2). `exempt`
   * runs before the peer is told, because a stream that is blocked for a moment loses its place in the peer's order.
   */
  narrow(exempt: () => void): void {
    this.streamBytes = NARROW_STREAM_WINDOW_BYTES;
    exempt();
    writeRaw(this.#sender.out, streamWindowFrame(this.streamBytes));
  }

  widen(): void {
    this.streamBytes = this.#usualBytes;
    writeRaw(this.#sender.out, streamWindowFrame(this.streamBytes));
  }

  #credit(stream: Http2Stream, count: number): void {
    if (stream.remoteClosed || stream.gone) return;
    stream.recvWindow += count;
    stream.recvConsumed -= count;
    this.#sender.windowUpdate(stream.id, count);
  }
}
