/** Buffers the bytes of a stream that have arrived but are not read yet. */
import {
  ByteReader,
  copyBytes,
  EMPTY_BYTES,
  MalformedError,
  readUint32BE,
} from '../../../base/stdx/index.ts';

/** Chunks below this size are joined, because their overhead would exceed their content. */
const SMALL_CHUNK_BYTES = 1024;
const JOINED_BYTES = 16_384;

export class ArrivedBytes {
  /** The number of bytes available. */
  length = 0;
  readonly #chunks: Uint8Array[] = [];
  /** Bytes of the first chunk that have been taken. */
  #taken = 0;
  /** A buffer that joins small chunks, and the end of its filled part, which is the last chunk. */
  #joined: Uint8Array | undefined;
  #joinedEnd = 0;
  readonly #reader = new ByteReader();

  /** Takes ownership of the chunk. */
  push(chunk: Uint8Array): void {
    this.length += chunk.length;
    if (this.#chunks.length > 0 && chunk.length < SMALL_CHUNK_BYTES) {
      this.#join(chunk);
    } else {
      this.#chunks.push(chunk);
      this.#joined = undefined;
    }
  }

  #join(chunk: Uint8Array): void {
    if (this.#joined === undefined || this.#joinedEnd + chunk.length > JOINED_BYTES) {
      this.#joined = new Uint8Array(JOINED_BYTES);
      this.#joinedEnd = 0;
      this.#chunks.push(this.#joined.subarray(0, 0));
    }
    copyBytes(this.#joined, this.#joinedEnd, chunk, 0, chunk.length);
    this.#joinedEnd += chunk.length;
    const last = this.#chunks.length - 1;
    const { byteOffset } = this.#chunks[last]!;
    this.#chunks[last] = this.#joined.subarray(byteOffset, this.#joinedEnd);
  }

  /** Returns the next `count` bytes, which must be available. They are copied only if they span several chunks. */
  take(count: number): Uint8Array {
    if (count === 0) return EMPTY_BYTES;
    const first = this.#chunks[0]!;
    this.length -= count;
    const end = this.#taken + count;
    if (end > first.length) return this.#takeFromSeveral(count);
    const bytes = first.subarray(this.#taken, end);
    this.#taken = end;
    if (end === first.length) this.#drop();
    return bytes;
  }

  /** Returns the rest of the oldest chunk, without a copy. There must be one. */
  takeChunk(): Uint8Array {
    return this.take(this.#chunks[0]!.length - this.#taken);
  }

  /** Like {@link take}, for callers that read the bytes immediately. The returned reader is reused. */
  read(count: number): ByteReader {
    const reader = this.#reader;
    const first = this.#chunks[0];
    const end = this.#taken + count;
    if (first === undefined || end > first.length) {
      reader.reset(this.take(count));
      return reader;
    }
    reader.reset(first, this.#taken, end);
    this.length -= count;
    this.#taken = end;
    if (end === first.length) this.#drop();
    return reader;
  }

  #drop(): void {
    this.#chunks.shift();
    this.#taken = 0;
    if (this.#chunks.length === 0) this.#joined = undefined;
  }

  #takeFromSeveral(count: number): Uint8Array {
    const bytes = new Uint8Array(count);
    for (let at = 0; at < count;) {
      const chunk = this.#chunks[0]!;
      const end = Math.min(chunk.length, this.#taken + count - at);
      copyBytes(bytes, at, chunk, this.#taken, end);
      at += end - this.#taken;
      this.#taken = end;
      if (end === chunk.length) this.#drop();
    }
    return bytes;
  }

  /** Reads a length, count or index as 8 big-endian bytes. Throws if it exceeds `max`. */
  takeNumber(max: number): number {
    const { buf, pos } = this.read(8);
    const value = readUint32BE(buf, pos) * 2 ** 32 + readUint32BE(buf, pos + 4);
    if (value > max) throw new MalformedError('number out of range');
    return value;
  }
}
