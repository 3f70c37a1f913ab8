/**
 * Bytes of one stream that flow control or a slow peer holds back, first in first out. Short ones are copied
 * in; long ones have memory of their own, and are passed on by reference. Those in a file are loaded when it is their turn.
 */
import {
  assert,
  BLOCK_BYTES,
  copyBytes,
  EMPTY_BYTES,
  type FilePiece,
  loadPiece,
  takeBlock,
} from '../../../base/stdx/index.ts';
import type { OutBuffer } from './out-buffer.ts';

const CHUNK_BYTES = 16_384;
/** A queue begins with what it needs, often little for a client that does not read, and grows to whole chunks. */
const SMALL_BYTES_MAX = 6 * 1024;
const SMALL_BYTES_MIN = 256;
/** More than this in one piece goes into blocks of the pool, which are passed on by reference. */
const PIECE_BYTES_MAX = 8 * CHUNK_BYTES;
/** Payloads up to this size are cheaper to copy than to write as a separate piece. */
const COPIED_BYTES_MAX = 2048;
/** Chunks that no queue uses, for the next one that needs some: 4 MiB. */
const FREE_CHUNKS_MAX = 256;
const freeChunks: Uint8Array[] = [];

/**
 * Returns a chunk for the next `bytes`, after a chunk of `lastBytes`. Sizes double, so that many small pieces
 * need few chunks.
 */
function chunkFor(bytes: number, lastBytes: number): Uint8Array {
  const small = Math.max(bytes, 2 * lastBytes, SMALL_BYTES_MIN);
  if (small <= SMALL_BYTES_MAX) return new Uint8Array(small);
  return freeChunks.pop() ?? new Uint8Array(CHUNK_BYTES);
}

/**
 * Which of the connection's byte counts a queue belongs to. Large responses have their own limit, and wait
 * for each other. A large stream message, of which there is one at a time, blocks nothing, because its caller
 * may need another response before it reads on.
 */
export const QueueContent = { SHORT: 0, LONG_RESPONSE: 1, LONG_MESSAGE: 2 } as const;
export type QueueContent = (typeof QueueContent)[keyof typeof QueueContent];

interface Chunk {
  bytes: Uint8Array;
  /** True for a chunk that the queue fills and reuses; false for bytes given by reference. */
  readonly isOwn: boolean;
  /** The block to give back once it has been sent. */
  readonly block: Uint8Array | undefined;
  /** Bytes that have not been loaded yet. `bytes` is empty then. */
  readonly stored?: FilePiece;
  /** Ends the hold on bytes that other queues have too. */
  readonly release?: () => void;
}

function storedChunk(stored: FilePiece): Chunk {
  return { bytes: EMPTY_BYTES, isOwn: false, block: undefined, stored };
}

export class SendQueue {
  bytes = 0;
  /** The part of `bytes` that lies in files. */
  fileBytes = 0;
  /** The part of `bytes` that is counted as a `SharedPiece`. */
  #sharedBytes = 0;
  content: QueueContent = QueueContent.SHORT;
  readonly #chunks: Chunk[] = [];
  /** Read position in the first chunk, write position in the last. */
  #head = 0;
  #tail = 0;

  get heldBytes(): number {
    return this.bytes - this.fileBytes - this.#sharedBytes;
  }

  /**
   * Appends a copy. `more` is the number of bytes that follow immediately, and is used to size a small chunk.
   */
  push(src: Uint8Array, start: number, end: number, more = 0): void {
    let at = start;
    if (end - start > PIECE_BYTES_MAX) {
      for (; end - at >= BLOCK_BYTES; at += BLOCK_BYTES) {
        const block = takeBlock();
        copyBytes(block, 0, src, at, at + BLOCK_BYTES);
        this.give(block, block);
      }
    }
    this.bytes += end - at;
    while (at < end) {
      let last = this.#chunks[this.#chunks.length - 1]?.bytes;
      if (last === undefined || this.#tail === last.length) {
        last = chunkFor(end - at + more, last?.length ?? 0);
        this.#chunks.push({ bytes: last, isOwn: true, block: undefined });
        this.#tail = 0;
      }
      const n = Math.min(end - at, last.length - this.#tail);
      copyBytes(last, this.#tail, src, at, at + n);
      this.#tail += n;
      at += n;
    }
  }

  /** Appends bytes that do not change any more; `block` is given back once they have been sent. */
  give(bytes: Uint8Array, block?: Uint8Array): void {
    if (bytes.length === 0) return;
    this.#append({ bytes, isOwn: false, block });
    this.bytes += bytes.length;
  }

  giveShared(bytes: Uint8Array, release: () => void): void {
    this.#append({ bytes, isOwn: false, block: undefined, release });
    this.bytes += bytes.length;
    this.#sharedBytes += bytes.length;
  }

  giveStored(stored: FilePiece): void {
    this.#append(storedChunk(stored));
    this.bytes += stored.length;
    this.fileBytes += stored.length;
  }

  /** Returns how many of the first `count` bytes are in memory, after loading some if none are. Returns 0 if they are lost. */
  load(count: number): number {
    const chunks = this.#chunks;
    const { stored } = chunks[0]!;
    if (stored !== undefined) {
      const [loaded, rest] = loadPiece(stored) ?? [];
      if (loaded === undefined) return 0;
      chunks[0] = { bytes: loaded.bytes, isOwn: false, block: loaded.block };
      if (rest !== undefined) chunks.splice(1, 0, storedChunk(rest));
      if (chunks.length === 1) this.#tail = loaded.bytes.length;
      this.fileBytes -= loaded.bytes.length;
    }
    let bytes = -this.#head;
    for (const chunk of chunks) {
      if (chunk.stored !== undefined) return Math.min(count, bytes);
      bytes += chunk.bytes.length;
      if (bytes >= count) break;
    }
    return count;
  }

  #append(chunk: Chunk): void {
    // Trim the previous chunk to its filled length.
    const last = this.#chunks[this.#chunks.length - 1];
    if (last !== undefined && this.#tail < last.bytes.length) last.bytes = last.bytes.subarray(0, this.#tail);
    this.#chunks.push(chunk);
    this.#tail = chunk.bytes.length;
  }

  /** Moves the first `count` bytes, which must be in memory, to the end of `out`. */
  moveTo(out: OutBuffer, count: number): void {
    assert(count <= this.bytes, 'as many bytes as are queued');
    this.bytes -= count;
    let rest = count;
    while (rest > 0) {
      const { bytes, isOwn, block, release } = this.#chunks[0]!;
      const end = this.#chunks.length === 1 ? this.#tail : bytes.length;
      const from = this.#head;
      const n = Math.min(rest, end - from);
      if (!isOwn && n > COPIED_BYTES_MAX) {
        out.refer(bytes.subarray(from, from + n));
      } else {
        out.reserve(n);
        copyBytes(out.buf, out.len, bytes, from, from + n);
        out.len += n;
      }
      if (release !== undefined) this.#sharedBytes -= n;
      rest -= n;
      this.#head += n;
      if (this.#head < end) continue;
      if (block !== undefined) out.giveBackOnceSent(block);
      this.#dropFirst();
    }
  }

  /** Discards the queued bytes. */
  clear(): void {
    while (this.#chunks.length > 0) this.#dropFirst();
    this.bytes = 0;
    this.fileBytes = 0;
    this.#sharedBytes = 0;
  }

  #dropFirst(): void {
    const { bytes, isOwn, stored, release } = this.#chunks.shift()!;
    release?.();
    stored?.file.close();
    if (isOwn && bytes.length === CHUNK_BYTES && freeChunks.length < FREE_CHUNKS_MAX) freeChunks.push(bytes);
    this.#head = 0;
    if (this.#chunks.length === 0) this.#tail = 0;
  }
}
