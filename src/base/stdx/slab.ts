/**
 * Memory for small pieces that live for a while: an array buffer for each would cost more than filling it. A slab lives as
 * long as one of its pieces.
 */
import { assert } from './assert.ts';
import { ByteWriter } from './byte-writer.ts';

export interface SlabSizes {
  /** The size of the first slab, which is separate because there may be few pieces. */
  readonly first: number;
  readonly others: number;
  /** Larger pieces get memory of their own. */
  readonly pieceMax: number;
}

export class Slab {
  readonly #sizes: SlabSizes;
  #slab: ByteWriter;
  #writer: ByteWriter;
  #start = 0;
  #end = 0;

  constructor(sizes: SlabSizes) {
    this.#sizes = sizes;
    this.#slab = new ByteWriter(sizes.first);
    this.#writer = this.#slab;
  }

  /** Where a piece of at most `bytes` bytes is to be written, before the next one is begun. */
  begin(bytes: number): ByteWriter {
    if (bytes > this.#sizes.pieceMax) this.#writer = new ByteWriter(bytes);
    // Never let a slab grow: growing would copy it under the pieces that point into it.
    else if (this.#slab.len + bytes > this.#slab.buf.length)
      this.#writer = this.#slab = new ByteWriter(this.#sizes.others);
    else this.#writer = this.#slab;
    this.#start = this.#writer.len;
    this.#end = this.#start + bytes;
    return this.#writer;
  }

  /** The piece that was written. */
  finish(): Uint8Array {
    const { buf, len } = this.#writer;
    assert(len <= this.#end, 'a piece fits its reserved length');
    return buf.subarray(this.#start, len);
  }
}
