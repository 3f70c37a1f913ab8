/** Buffers those pages of an incoming database file that can only be read once it is complete. */

import { concatBytes } from '../../../base/stdx/index.ts';
import type { BoltSource } from '../../../store/bolt/index.ts';

export interface Spool extends BoltSource {
  /** Appends the chunk, which must not change any more. Calls do not overlap, and none comes after the first `read`. */
  write(chunk: Uint8Array): Promise<void>;
  /** Removes the spool, even during a write. */
  discard(): Promise<void>;
}

export type OpenSpool = () => Promise<Spool>;

/** For members that keep everything in memory. */
export class MemorySpool implements Spool {
  #chunks: Uint8Array[] = [];
  sizeBytes = 0;

  write(chunk: Uint8Array): Promise<void> {
    this.#chunks.push(chunk);
    this.sizeBytes += chunk.length;
    return Promise.resolve();
  }

  read(offset: number, length: number): Uint8Array {
    if (this.#chunks.length !== 1) this.#chunks = [concatBytes(this.#chunks)];
    return this.#chunks[0]!.subarray(offset, offset + length);
  }

  discard(): Promise<void> {
    this.#chunks = [];
    return Promise.resolve();
  }
}
