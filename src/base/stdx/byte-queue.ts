/**
 * Bytes in the order of their arrival, in blocks that are used again. No view of a block leaves this file, so a block can be
 * reused whatever became of the bytes that were read from it.
 */
import { allocateBytes } from './activity.ts';
import { assert } from './assert.ts';
import { BLOCK_BYTES, giveBlockBack, takeBlock } from './block-pool.ts';

export class ByteQueue {
  readonly #blocks: Uint8Array[] = [];
  /** The position at which the first block begins. */
  #start = 0;
  #end = 0;

  /** The position of the next byte. */
  get end(): number {
    return this.#end;
  }

  push(bytes: Uint8Array): void {
    for (let from = 0; from < bytes.length;) {
      const at = this.#end % BLOCK_BYTES;
      if (at === 0) this.#blocks.push(takeBlock());
      const count = Math.min(bytes.length - from, BLOCK_BYTES - at);
      this.#blocks.at(-1)!.set(count === bytes.length ? bytes : bytes.subarray(from, from + count), at);
      from += count;
      this.#end += count;
    }
  }

  copy(position: number, length: number): Uint8Array {
    return this.copyInto(allocateBytes(length), position);
  }

  /** Fills `bytes`, and returns them. */
  copyInto(bytes: Uint8Array, position: number): Uint8Array {
    const { length } = bytes;
    assert(position >= this.#start && position + length <= this.#end, 'the bytes are in the queue');
    for (let to = 0; to < length;) {
      const offset = position + to - this.#start;
      const at = offset % BLOCK_BYTES;
      const count = Math.min(length - to, BLOCK_BYTES - at);
      bytes.set(this.#blocks[(offset - at) / BLOCK_BYTES]!.subarray(at, at + count), to);
      to += count;
    }
    return bytes;
  }

  dropBefore(position: number): void {
    assert(position >= this.#start && position <= this.#end, 'the position is in the queue');
    const count = Math.floor((position - this.#start) / BLOCK_BYTES);
    for (const block of this.#blocks.splice(0, count)) giveBlockBack(block);
    this.#start += count * BLOCK_BYTES;
  }
}
