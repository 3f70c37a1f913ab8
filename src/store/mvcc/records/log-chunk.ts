/**
 * A chunk of the revision log, in one of two layouts.
 *
 * A wide entry has 8 words: 0 key id and flag, 1 and low half of 3 main (48 bits), 2 and high half of 3 the key's previous
 * entry + 1 (48 bits), 4 sub and flag, 5 slab, 6 offset, 7 length of the KeyValue.
 *
 * Once none of a chunk's records is in the ring, its entries become narrow, with 4 words: 0 key id and flag, 1 the distance
 * to the key's previous entry (0 for none), 2 the flag, main less the chunk's first, and sub, 3 length of the KeyValue.
 */
import { assert, noteActivity } from '../../../base/stdx/index.ts';

const CHUNK_ENTRIES_LOG2 = 11;
export const CHUNK_ENTRIES = 1 << CHUNK_ENTRIES_LOG2;
export const WIDE_WORDS_LOG2 = 3;
const NARROW_WORDS_LOG2 = 2;
export const NARROW_ENTRY_BYTES = 4 << NARROW_WORDS_LOG2;
export const TWO_32 = 4294967296;
export const DELETED = 0x80000000;
export const DROPPED = 0x80000000;
/** The top bit of its word marks a dropped entry: 2^31 changes do not fit one transaction. */
export const SUB_MASK = 0x7fffffff;

export function mainOfWide(words: Uint32Array, at: number): number {
  return words[at + 1]! + (words[at + 3]! & 0xffff) * TWO_32;
}

export function previousOfWide(words: Uint32Array, at: number): number {
  return words[at + 2]! + (words[at + 3]! >>> 16) * TWO_32 - 1;
}

export function putRevisions(words: Uint32Array, at: number, main: number, previous: number): void {
  const link = previous + 1;
  words[at + 1] = main;
  words[at + 2] = link;
  words[at + 3] = Math.floor(main / TWO_32) | (Math.floor(link / TWO_32) << 16);
}

export class LogChunk {
  words: Uint32Array;
  count = 0;
  /** The sorted slots of the entries, or undefined while every slot up to `count` is present. */
  slots: Uint16Array | undefined;
  dropped = 0;
  isNarrow = false;
  /** The sequence number of slot 0, and the main revision of the entry that was appended there. */
  readonly firstSeq: number;
  readonly firstMain: number;
  /** The bits of a narrow entry's word 2 that hold the sub revision. */
  #subBits = 0;

  /** `words` may be an earlier chunk's, and need not be cleared. */
  constructor(firstSeq: number, firstMain: number, words?: Uint32Array) {
    this.firstSeq = firstSeq;
    this.firstMain = firstMain;
    this.words = words ?? allocateWords(CHUNK_ENTRIES << WIDE_WORDS_LOG2);
  }

  get bytes(): number {
    return this.words.byteLength + (this.slots?.byteLength ?? 0);
  }

  slotAt(index: number): number {
    return this.slots === undefined ? index : this.slots[index]!;
  }

  mainAt(index: number): number {
    if (!this.isNarrow) return mainOfWide(this.words, index << WIDE_WORDS_LOG2);
    return this.firstMain + ((this.words[(index << NARROW_WORDS_LOG2) + 2]! & SUB_MASK) >>> this.#subBits);
  }

  /** Writes a narrow entry to `wide` in the wide layout. Its slab and offset stay 0. */
  widen(index: number, wide: Uint32Array): void {
    const { words } = this;
    const at = index << NARROW_WORDS_LOG2;
    const distance = words[at + 1]!;
    wide[0] = words[at]!;
    putRevisions(
      wide,
      0,
      this.mainAt(index),
      distance === 0 ? -1 : this.firstSeq + this.slotAt(index) - distance,
    );
    wide[4] = words[at + 2]! & (DROPPED | ~(-1 << this.#subBits));
    wide[7] = words[at + 3]!;
  }

  /** True if an entry refers to this slab or a later one. */
  refersFrom(slab: number): boolean {
    if (this.isNarrow) return false;
    for (let index = this.count - 1; index >= 0; index--) {
      if (this.words[(index << WIDE_WORDS_LOG2) + 5]! >= slab) return true;
    }
    return false;
  }

  /** Makes the entries of a full chunk narrow, unless one does not fit. They lose their places in the ring. */
  narrow(): void {
    if (this.isNarrow) return;
    const { words, count } = this;
    const subBits = Math.clz32(Math.min(this.mainAt(count - 1) - this.firstMain, TWO_32 - 1)) - 1;
    if (subBits < 0) return;
    const narrow = allocateWords(count << NARROW_WORDS_LOG2);
    for (let index = 0; index < count; index++) {
      const from = index << WIDE_WORDS_LOG2;
      const to = index << NARROW_WORDS_LOG2;
      const previous = previousOfWide(words, from);
      const distance = previous < 0 ? 0 : this.firstSeq + this.slotAt(index) - previous;
      if (distance >= TWO_32 || (words[from + 4]! & SUB_MASK) >>> subBits !== 0) return;
      narrow[to] = words[from]!;
      narrow[to + 1] = distance;
      narrow[to + 2] = ((mainOfWide(words, from) - this.firstMain) << subBits) | words[from + 4]!;
      narrow[to + 3] = words[from + 7]!;
    }
    this.words = narrow;
    this.#subBits = subBits;
    this.isNarrow = true;
  }

  drop(index: number): void {
    this.words[this.#flagAt(index)]! |= DROPPED;
    this.dropped++;
  }

  /** Removes the dropped entries, and leaves capacity for `more` entries. */
  purge(more: number): void {
    const shift = this.isNarrow ? NARROW_WORDS_LOG2 : WIDE_WORDS_LOG2;
    const room = this.count - this.dropped + more;
    const words = allocateWords(room << shift);
    const slots = new Uint16Array(room);
    let to = 0;
    for (let from = 0; from < this.count; from++) {
      if (this.words[this.#flagAt(from)]! >= DROPPED) continue;
      for (let i = 0; i < 1 << shift; i++) words[(to << shift) + i] = this.words[(from << shift) + i]!;
      slots[to++] = this.slotAt(from);
    }
    assert(to === this.count - this.dropped, 'a chunk counts its dropped entries');
    this.words = words;
    this.slots = slots;
    this.count = to;
    this.dropped = 0;
  }

  #flagAt(index: number): number {
    return this.isNarrow ? (index << NARROW_WORDS_LOG2) + 2 : (index << WIDE_WORDS_LOG2) + 4;
  }
}

function allocateWords(count: number): Uint32Array {
  noteActivity(count * 4);
  return new Uint32Array(count);
}
