/**
 * Consecutive entries as numbers instead of objects. An entry and the view of its bytes are two objects, which the garbage
 * collector would copy twice and mark again and again for as long as the log keeps them. The bytes stay where they are.
 */
import type { Entry, EntryKind } from '../entry.js';

const TERM = 0;
const KIND = 1;
const OFFSET = 2;
const LENGTH = 3;
const FIELDS = 4;

export class EntryRun {
  readonly firstIndex: number;
  readonly #fields: Float64Array;
  readonly #buffers: (ArrayBufferLike | undefined)[];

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
    const buffer = this.#buffers[index - this.firstIndex]!;
    const data = new Uint8Array(buffer, this.#field(index, OFFSET), this.#field(index, LENGTH));
    return { index, term: this.term(index), kind: this.#field(index, KIND) as EntryKind, data };
  }

  /** Releases the data of entries up to and including `index`, since each may hold megabytes. */
  release(index: number): void {
    this.#buffers.fill(undefined, 0, index + 1 - this.firstIndex);
  }

  #field(index: number, field: number): number {
    return this.#fields[(index - this.firstIndex) * FIELDS + field]!;
  }
}
