/**
 * The one output buffer of a connection. The frames of all streams are appended and leave together in one `write`; long
 * pieces of messages are not copied in but referred to, and take their place as it leaves. The bytes given to `write` belong
 * to the byte stream until it has sent them: memory is used again only if the stream had nothing left afterwards, or reports
 * the end of the write.
 */
import type { ByteStream } from '../../../base/platform/index.ts';
import { copyOf, giveBlockBack, takeLargeBlock } from '../../../base/stdx/index.ts';
import type { Flushable, FlushQueue } from './flush-queue.ts';
import {
  BACKLOG_BYTES_HIGH,
  BACKLOG_BYTES_STOP,
  FLUSH_BYTES,
  OUT_BORROWERS_MAX,
  OUT_BYTES_BORROWED,
  OUT_BYTES_INITIAL,
  OUT_BYTES_KEPT,
  OUT_BYTES_USUAL,
  TURN_BYTES_MAX,
} from './limits.ts';
import { type Withdrawal, withdrawFrames } from './unsent-frames.ts';

/** The number of connections that are filling a block of the pool. Many at once would hold much more memory than they have to send. */
let borrowerCount = 0;
/** The number of partly empty blocks that streams have not sent yet. It has the same limit, because no budget counts their empty part. */
let sparseCount = 0;
const FULL_SHARE = 7 / 8;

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
  /** True if `buf` is a block of the pool. */
  #isBorrowed = false;
  /** Bytes of the last write: the next buffer is likely to need as many. */
  #lastBytes = 0;
  #scheduled = false;
  #paused = false;
  #closed = false;
  /** Referenced pieces, and the position in `buf` at which each is inserted. */
  readonly #referred: Uint8Array[] = [];
  readonly #positions: number[] = [];
  #referredBytes = 0;
  /** Where the last payload that was appended in parts ends, and what the last write has left of it. */
  #payloadEnd = 0;
  #restBytes = 0;
  /** Bytes referenced since the last flush. */
  #turnBytes = 0;
  readonly #onNextTurn: () => void;
  /** The blocks that are free once the next write has been sent. */
  #blocks: Uint8Array[] = [];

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

  /** Announces a payload that is appended in parts, between which the buffer may be written. */
  beginPayload(bytes: number): void {
    this.#payloadEnd = this.len + this.#referredBytes + bytes;
  }

  /** Removes the unwritten frames of these streams. The last frame must be complete. */
  withdraw(streamIds: ReadonlySet<number>): Withdrawal {
    const { buf, len } = this;
    const output = {
      buf,
      len,
      pieces: this.#referred,
      positions: this.#positions,
      restBytes: this.#restBytes,
    };
    const withdrawal = withdrawFrames(output, streamIds);
    this.len = withdrawal.len;
    this.#referredBytes = this.#referred.reduce((sum, piece) => sum + piece.length, 0);
    this.#payloadEnd = 0;
    return withdrawal;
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
    this.#endUse(true);
  }

  drained(): void {
    this.congested = false;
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
    const wasBorrowed = this.#isBorrowed;
    if (wasBorrowed) borrowerCount--;
    const larger = this.#larger(need);
    if (len > 0) larger.set(buf.subarray(0, len));
    this.buf = larger;
    if (wasBorrowed) giveBlockBack(buf);
  }

  #write(): void {
    if (this.#closed) {
      this.len = 0;
      this.#forgetReferred();
    }
    if (this.len === 0 && this.#referredBytes === 0) {
      this.#endUse(true);
      return;
    }
    const stream = this.#stream;
    const sent = this.buf;
    const length = this.len;
    if (this.#spare !== undefined && stream.bufferedBytes > 0) this.#spare = undefined;
    this.#lastBytes = length;
    this.#restBytes = this.#payloadEnd = Math.max(0, this.#payloadEnd - length - this.#referredBytes);
    this.#bytesSinceLate += length + this.#referredBytes;
    this.len = 0;
    const isBorrowed = this.#isBorrowed;
    const isSparse = isBorrowed && length < sent.length * FULL_SHARE;
    const isCopied = isSparse && sparseCount >= OUT_BORROWERS_MAX;
    const bytes = isCopied ? copyOf(sent, 0, length) : sent.subarray(0, length);
    if (isBorrowed && !isCopied) this.#blocks.push(sent);
    if (isBorrowed) this.#endUse(isCopied);
    const onEnd = this.#blocks.length === 0 ? undefined : lend(this.#blocks.splice(0), isSparse && !isCopied);
    if (this.#referredBytes === 0) stream.write(bytes, onEnd);
    else stream.writeAll(this.#takePieces(bytes, length), onEnd);
    const buffered = stream.bufferedBytes;
    if (buffered === 0) onEnd?.(true);
    if (!isBorrowed) this.#endUse(buffered === 0);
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

  #forgetReferred(): void {
    this.#referred.length = 0;
    this.#positions.length = 0;
    this.#referredBytes = 0;
  }

  /**
   * Returns a buffer for `need` bytes, preferably a block of the pool, since busy connections send one at a time.
   */
  #larger(need: number): Uint8Array {
    if (need <= OUT_BYTES_USUAL) {
      this.#ownBytes = OUT_BYTES_USUAL;
      this.#own = new Uint8Array(OUT_BYTES_USUAL);
      this.#spare = undefined;
      return this.#own;
    }
    this.#isBorrowed = borrowerCount < OUT_BORROWERS_MAX;
    if (this.#isBorrowed) {
      borrowerCount++;
      return takeLargeBlock(Math.max(need, OUT_BYTES_BORROWED));
    }
    let capacity = Math.max(this.buf.length * 2, this.#lastBytes);
    while (capacity < need) capacity *= 2;
    return new Uint8Array(capacity);
  }

  /** Goes back to the connection's own buffer. `isFree` is true if nothing else holds the present one. */
  #endUse(isFree: boolean): void {
    const sent = this.buf;
    if (sent === this.#own) {
      if (!isFree) {
        this.#own = this.#spare ?? new Uint8Array(this.#ownBytes);
        this.#spare = sent.length === this.#ownBytes ? sent : undefined;
      }
    } else if (this.#isBorrowed) {
      borrowerCount--;
      if (isFree) giveBlockBack(sent);
    } else if (isFree && sent.length <= OUT_BYTES_KEPT) {
      this.#own = sent;
    }
    this.#isBorrowed = false;
    this.buf = this.#own;
  }
}

/** Returns the function that ends a write of these blocks. Only its first call counts, since a stream that had nothing left may call it too. */
function lend(blocks: readonly Uint8Array[], isSparse: boolean): (isSent: boolean) => void {
  let isOver = false;
  if (isSparse) sparseCount++;
  return (isSent) => {
    if (isOver) return;
    isOver = true;
    if (isSparse) sparseCount--;
    if (isSent) for (const block of blocks) giveBlockBack(block);
  };
}
