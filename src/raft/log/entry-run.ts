/**
 * Consecutive entries as numbers instead of objects. An entry and the view of its bytes are two objects, which the garbage
 * collector would copy twice and mark again and again for as long as the log keeps them.
 */
import type { ByteQueue } from '../../base/stdx/index.ts';
import type { Entry, EntryKind } from '../entry.ts';

const TERM = 0;
const KIND = 1;
/** In the entry's buffer, or in the queue. */
const OFFSET = 2;
const LENGTH = 3;
const FIELDS = 4;

export class EntryRun {
  readonly firstIndex: number;
  readonly #fields: Float64Array;
  #buffers: (ArrayBufferLike | undefined)[];
  #queue: ByteQueue | undefined;

  constructor(entries: readonly Entry[]) {
    this.firstIndex = entries[0]!.index;
    const fields = new Float64Array(entries.length * FIELDS);
    this.#fields = fields;
    this.#buffers = entries.map(({ term, kind, data }, i) => {
      fields[i * FIELDS + TERM] = term;
      fields[i * FIELDS + KIND] = kind;
      fields[i * FIELDS + OFFSET] = data.byteOffset;
      fields[i * FIELDS + LENGTH] = data.length;
      return data.buffer;
    });
  }

  term(index: number): number {
    return this.#field(index, TERM);
  }

  entry(index: number): Entry {
    const data =
      this.#queue?.copy(this.#field(index, OFFSET), this.#field(index, LENGTH)) ?? this.#viewOf(index);
    return { index, term: this.term(index), kind: this.#field(index, KIND) as EntryKind, data };
  }

  #viewOf(index: number): Uint8Array {
    const buffer = this.#buffers[index - this.firstIndex]!;
    return new Uint8Array(buffer, this.#field(index, OFFSET), this.#field(index, LENGTH));
  }

  get isCopied(): boolean {
    return this.#queue !== undefined;
  }

  /** Copies the data that is not released, and lets go of its buffers. */
  copyInto(queue: ByteQueue): void {
    for (let i = 0; i < this.#buffers.length; i++) {
      const position = queue.end;
      if (this.#buffers[i] !== undefined) queue.push(this.#viewOf(this.firstIndex + i));
      this.#fields[i * FIELDS + OFFSET] = position;
    }
    this.#buffers = [];
    this.#queue = queue;
  }

  /** Where the data of an entry begins in the queue, if it is there. */
  positionOf(index: number): number | undefined {
    return this.isCopied ? this.#field(index, OFFSET) : undefined;
  }

  /** Releases the data of entries up to and including `index`, since each may hold megabytes. */
  release(index: number): void {
    this.#buffers.fill(undefined, 0, index + 1 - this.firstIndex);
  }

  #field(index: number, field: number): number {
    return this.#fields[(index - this.firstIndex) * FIELDS + field]!;
  }
}
