/**
 * The one output buffer of a connection. The frames of all streams are appended and leave together in one `write`; long
 * pieces of messages are not copied in but referred to, and take their place as it leaves. The bytes given to `write` belong
 * to the byte stream until it has sent them: the buffer is used again only if the stream had nothing left afterwards, which
 * is the usual case.
 */
import type { ByteStream } from '../../../base/platform/index.js';
import { copyOf, giveBlockBack } from '../../../base/stdx/index.js';
import type { Flushable, FlushQueue } from './flush-queue.js';
import {
  BACKLOG_BYTES_HIGH,
  BACKLOG_BYTES_STOP,
  FLUSH_BYTES,
  OUT_BLOCKS_KEPT_MAX,
  OUT_BYTES_INITIAL,
  OUT_BYTES_KEPT,
  OUT_BYTES_SHARED,
  OUT_BYTES_USUAL,
  OUT_SHARED_MAX,
  TURN_BYTES_MAX,
} from './limits.js';

/** Buffers of `OUT_BYTES_SHARED` bytes that no connection uses. */
const sharedBuffers: Uint8Array[] = [];
/** The number of shared buffers, free or borrowed. */
let sharedCount = 0;

export class OutBuffer implements Flushable {
  /** Writers `reserve`, store at `len` and advance it. `reserve` may replace `buf`. */
  buf: Uint8Array;
  len = 0;
  /** The peer reads too slowly: message bytes should wait where they are. Ends with the stream's drain event. */
  congested = false;
  /** Called just before a flush writes: the last chance to append. */
  beforeFlush: (() => void) | undefined = undefined;
  readonly #stream: ByteStream;
  readonly #queue: FlushQueue;
  /** The buffer to go back to after a large write. */
  #own: Uint8Array;
  #ownBytes = OUT_BYTES_INITIAL;
  /** The earlier own buffer. TLS never finishes a write at once, so two take turns. */
  #spare: Uint8Array | undefined;
  /** True if `buf` is a shared buffer. */
  #isShared = false;
  /** True if the stream did not finish the last write at once. */
  #wasUnfinished = false;
  /** Bytes of the last write: the next buffer is likely to need as many. */
  #lastBytes = 0;
  #scheduled = false;
  #paused = false;
  #closed = false;
  /** Referenced pieces, and the position in `buf` at which each is inserted. */
  readonly #referred: Uint8Array[] = [];
  readonly #positions: number[] = [];
  #referredBytes = 0;
  /** Bytes referenced since the last flush. */
  #turnBytes = 0;
  readonly #onNextTurn: () => void;
  /** The blocks that hold pieces: those not yet written, and those written but not yet sent. */
  #blocks: Uint8Array[] = [];
  #blocksOnWay: Uint8Array[] = [];

  /** See {@link sendAfter}. */
  #late: Uint8Array | undefined;
  #lateBytes = 0;
  #bytesSinceLate = 0;

  /** `onNextTurn` is called when {@link isTurnOver} ends, unless the stream's drain event is still to come. */
  constructor(stream: ByteStream, queue: FlushQueue, onNextTurn: () => void) {
    this.#onNextTurn = onNextTurn;
    this.#own = new Uint8Array(OUT_BYTES_INITIAL);
    this.buf = this.#own;
    this.#stream = stream;
    this.#queue = queue;
  }

  /** Bytes that the system has not taken yet. */
  get backlogBytes(): number {
    return this.len + this.#referredBytes + this.#stream.bufferedBytes;
  }

  /** Long messages should wait although the peer keeps up, so that others get the event loop. */
  get isTurnOver(): boolean {
    return this.#turnBytes >= TURN_BYTES_MAX;
  }

  reserve(count: number): void {
    if (!this.#scheduled) {
      this.#scheduled = true;
      this.#queue.add(this);
    }
    if (this.len + count > this.buf.length) this.#makeRoom(count);
  }

  /** Appends bytes that do not change any more, without a copy. */
  refer(piece: Uint8Array): void {
    this.reserve(0);
    this.#referred.push(piece);
    this.#positions.push(this.len);
    this.#referredBytes += piece.length;
    this.#turnBytes += piece.length;
    if (this.#referredBytes >= FLUSH_BYTES) this.#write();
  }

  /** Returns the block to the pool once it is sent. Its last piece must already be referenced. */
  giveBackOnceSent(block: Uint8Array): void {
    this.#blocks.push(block);
  }

  /** Sends the frame once `bytes` have been written since the last such frame. One that still waits is sent now. */
  sendAfter(frame: Uint8Array, bytes: number): void {
    this.#appendLate();
    this.#late = frame;
    this.#lateBytes = bytes;
    if (this.#bytesSinceLate >= bytes) this.#appendLate();
  }

  #appendLate(): void {
    const frame = this.#late;
    if (frame === undefined) return;
    this.reserve(frame.length);
    this.buf.set(frame, this.len);
    this.len += frame.length;
    this.#late = undefined;
    this.#bytesSinceLate = -this.len - this.#referredBytes;
  }

  flush(): void {
    this.beforeFlush?.();
    if (this.#bytesSinceLate + this.len + this.#referredBytes >= this.#lateBytes) this.#appendLate();
    this.#scheduled = false;
    this.#write();
    const wasOver = this.isTurnOver;
    this.#turnBytes = 0;
    if (wasOver && !this.congested) this.#onNextTurn();
  }

  /** Flushes and closes the stream in order; nothing is written afterwards. */
  end(): void {
    if (this.#closed) return;
    this.#write();
    this.#closed = true;
    this.#stream.end();
  }

  /** The stream is gone or going: drops what there is. */
  close(): void {
    this.#closed = true;
    this.len = 0;
    this.#forgetReferred();
    this.#giveBack(this.buf, true);
  }

  drained(): void {
    this.congested = false;
    if (this.#stream.bufferedBytes === 0) this.#giveBlocksBack();
    if (!this.#paused) return;
    this.#paused = false;
    this.#stream.resume();
  }

  #makeRoom(count: number): void {
    // A larger buffer would be garbage after one write, and V8 marks its whole heap every few dozen megabytes of those.
    if (this.len >= OUT_BYTES_KEPT) this.#write();
    const need = this.len + count;
    if (need <= this.buf.length) return;
    const { buf, len } = this;
    const wasShared = this.#isShared;
    const larger = this.#larger(need);
    if (len > 0) larger.set(buf.subarray(0, len));
    this.buf = larger;
    if (wasShared) sharedBuffers.push(buf);
  }

  #write(): void {
    if (this.#closed) {
      this.len = 0;
      this.#forgetReferred();
    }
    if (this.len === 0 && this.#referredBytes === 0) {
      this.#giveBack(this.buf, true);
      return;
    }
    const stream = this.#stream;
    const sent = this.buf;
    const length = this.len;
    if (this.#spare !== undefined && stream.bufferedBytes > 0) this.#spare = undefined;
    this.#lastBytes = length;
    this.#bytesSinceLate += length + this.#referredBytes;
    this.len = 0;
    // A copy of the bytes costs less than a new shared buffer for each write.
    const isCopied = this.#isShared && this.#wasUnfinished;
    const bytes = isCopied ? copyOf(sent, 0, length) : sent.subarray(0, length);
    const hasRoom =
      this.#referredBytes === 0 ? stream.write(bytes) : stream.writeAll(this.#takePieces(bytes, length));
    const buffered = stream.bufferedBytes;
    this.#wasUnfinished = buffered > 0;
    if (this.#blocks.length > 0) {
      // Without a drain event nothing tells when the blocks are free, so they are left to the garbage collector.
      const isKept = buffered === 0 || (!hasRoom && this.#blocksOnWay.length < OUT_BLOCKS_KEPT_MAX);
      if (isKept) this.#blocksOnWay.push(...this.#blocks);
      this.#blocks = [];
    }
    if (buffered === 0) this.#giveBlocksBack();
    this.#giveBack(sent, isCopied || buffered === 0);
    if (buffered <= BACKLOG_BYTES_HIGH) return;
    this.congested = true;
    // Acknowledgements and resets are still appended; a peer that provokes them without reading is not read either.
    if (buffered > BACKLOG_BYTES_STOP && !this.#paused) {
      this.#paused = true;
      stream.pause();
    }
  }

  /** The content of `sent`, with the referred pieces at their places. */
  #takePieces(sent: Uint8Array, length: number): Uint8Array[] {
    const pieces: Uint8Array[] = [];
    let from = 0;
    for (let i = 0; i < this.#referred.length; i++) {
      const at = this.#positions[i]!;
      if (at > from) pieces.push(sent.subarray(from, at));
      pieces.push(this.#referred[i]!);
      from = at;
    }
    if (length > from) pieces.push(sent.subarray(from, length));
    this.#forgetReferred();
    return pieces;
  }

  #giveBlocksBack(): void {
    if (this.#blocksOnWay.length === 0) return;
    for (const block of this.#blocksOnWay) giveBlockBack(block);
    this.#blocksOnWay = [];
  }

  #forgetReferred(): void {
    this.#referred.length = 0;
    this.#positions.length = 0;
    this.#referredBytes = 0;
  }

  /**
   * Returns a buffer for `need` bytes, preferably a shared one, since busy connections send one at a time.
   */
  #larger(need: number): Uint8Array {
    if (need <= OUT_BYTES_USUAL) {
      this.#ownBytes = OUT_BYTES_USUAL;
      this.#own = new Uint8Array(OUT_BYTES_USUAL);
      this.#spare = undefined;
      return this.#own;
    }
    this.#isShared = need <= OUT_BYTES_SHARED && (sharedBuffers.length > 0 || sharedCount < OUT_SHARED_MAX);
    if (this.#isShared) {
      const shared = sharedBuffers.pop();
      if (shared !== undefined) return shared;
      sharedCount++;
      return new Uint8Array(OUT_BYTES_SHARED);
    }
    let capacity = Math.max(this.buf.length * 2, this.#lastBytes);
    while (capacity < need) capacity *= 2;
    return new Uint8Array(capacity);
  }

  /** Called after `sent` was written to the stream. `isFree` is true if the stream has also sent it. */
  #giveBack(sent: Uint8Array, isFree: boolean): void {
    if (sent === this.#own) {
      if (!isFree) {
        this.#own = this.#spare ?? new Uint8Array(this.#ownBytes);
        this.#spare = sent.length === this.#ownBytes ? sent : undefined;
      }
    } else if (this.#isShared) {
      if (isFree) sharedBuffers.push(sent);
      else sharedCount--;
    } else if (isFree && sent.length <= OUT_BYTES_KEPT) {
      this.#own = sent;
    }
    this.#isShared = false;
    this.buf = this.#own;
  }
}
