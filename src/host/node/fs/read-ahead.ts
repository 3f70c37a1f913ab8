/** Serves sequential reads of a file from buffered blocks, and other reads individually. */
import { readSync } from 'node:fs';

const BLOCK_BYTES = 256 * 1024;

export class ReadAhead {
  /** Called for each read, because a closed file's descriptor may be reused for another file. */
  readonly #descriptor: () => number;
  /** For the error if there are fewer bytes than asked for. */
  readonly #path: string;
  /** Never written to again: what was read stays as it is. */
  #block: Uint8Array = new Uint8Array(0);
  #blockStart = 0;
  /** The last read, which a next one may repeat or follow. */
  #lastStart = -1;
  #lastEnd = -1;

  constructor(descriptor: () => number, path: string) {
    this.#descriptor = descriptor;
    this.#path = path;
  }

  /** The bytes `[offset, offset + length)` of a file of `sizeBytes`. */
  read(offset: number, length: number, sizeBytes: number): Uint8Array {
    const isNext = offset >= this.#lastStart && offset <= this.#lastEnd;
    this.#lastStart = offset;
    this.#lastEnd = offset + length;
    const at = offset - this.#blockStart;
    if (at >= 0 && at + length <= this.#block.length) return this.#block.subarray(at, at + length);
    const blockBytes = Math.min(BLOCK_BYTES, sizeBytes - offset);
    if (!isNext || length >= blockBytes) return this.#readWhole(offset, length);
    this.#block = this.#readWhole(offset, blockBytes);
    this.#blockStart = offset;
    return this.#block.subarray(0, length);
  }

  #readWhole(offset: number, length: number): Uint8Array {
    return this.fill(new Uint8Array(Buffer.allocUnsafeSlow(length).buffer), offset);
  }

  /** Reads into the caller's buffer, and returns it. */
  fill(bytes: Uint8Array, offset: number): Uint8Array {
    const { length } = bytes;
    let got = 0;
    while (got < length) {
      const count = readSync(this.#descriptor(), bytes, got, length - got, offset + got);
      if (count === 0) throw new Error(`read ${this.#path}: the file shrank while it was being read`);
      got += count;
    }
    return bytes;
  }
}
