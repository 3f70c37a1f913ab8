/**
 * Lists every record of the store in revision order, as the in-memory counterpart of the backend's `key` table.
 *
 * Each entry has a sequence number, which is assigned in order and never reused. It records which key changed at which
 * revision `(main, sub)`, whether it was deleted, where the encoded record is, and the sequence number of the key's
 * previous entry. A key's history is thus a chain backwards from its newest entry, and the history of all keys is the
 * log from front to back.
 *
 * Each chunk covers {@link CHUNK_ENTRIES} sequence numbers, and a new chunk is dense. Compaction first marks entries as
 * dropped and then purges one chunk at a time. The remaining entries are packed, and the chunk keeps a sorted list of
 * their slots. A chain ends at a purged entry. `log-chunk.ts` has the layout of the entries.
 */
import { assert } from '../../../base/stdx/index.js';
import { REVISION_MAX } from '../limits.js';
import {
  CHUNK_ENTRIES,
  CHUNK_ENTRIES_LOG2,
  DELETED,
  DROPPED,
  LogChunk,
  mainOfWide,
  previousOfWide,
  putRevisions,
  SUB_MASK,
  WIDE_WORDS_LOG2,
} from './log-chunk.js';

/** Empty chunks at the front are released in runs of this many. */
const CHUNKS_TRIMMED = 256;

export class RevisionLog {
  #chunks: (LogChunk | undefined)[] = [];
  /** Main revision of each chunk's first entry as it was appended. */
  #firstMains: number[] = [];
  #chunkBase = 0;
  #end = 0;
  #entries = 0;
  #lastMain = 0;
  /** The memory of all chunks. */
  bytes = 0;
  /** The number of the first chunk that may still refer to the ring. */
  #wideFrom = 0;

  /** Set by {@link seek}: the entry in the wide layout, its first word, and its position in its chunk. */
  #words: Uint32Array = new Uint32Array(0);
  #at = 0;
  #index = 0;
  readonly #widened = new Uint32Array(1 << WIDE_WORDS_LOG2);
  /** The position of the last slot found in a packed chunk. The next search starts there. */
  #slotHint = 0;

  /** The sequence number of the next entry. */
  get end(): number {
    return this.#end;
  }

  /** Entries not purged, dropped ones included. */
  get entries(): number {
    return this.#entries;
  }

  /** Appends an entry and returns its sequence number; `previous` is −1 for the first of its key. */
  append(
    id: number,
    deleted: boolean,
    main: number,
    sub: number,
    previous: number,
    slab: number,
    kvOffset: number,
    kvLength: number,
  ): number {
    assert(main >= this.#lastMain && main <= REVISION_MAX, 'revisions ascend within their bound');
    assert(sub <= SUB_MASK, 'a transaction has fewer than 2^31 changes');
    const seq = this.#end++;
    const slot = seq & (CHUNK_ENTRIES - 1);
    if (slot === 0) this.#addChunk(seq, main);
    const chunk = this.#chunks[this.#chunks.length - 1]!;
    if (chunk.slots !== undefined) chunk.slots[chunk.count] = slot;
    const at = chunk.count++ << WIDE_WORDS_LOG2;
    const words = chunk.words;
    words[at] = deleted ? (id | DELETED) >>> 0 : id;
    putRevisions(words, at, main, previous);
    words[at + 4] = sub;
    words[at + 5] = slab;
    words[at + 6] = kvOffset;
    words[at + 7] = kvLength;
    this.#entries++;
    this.#lastMain = main;
    return seq;
  }

  /** Makes `seq` the current entry; false if it is purged. */
  seek(seq: number): boolean {
    assert(seq >= 0 && seq < this.#end, 'the entry was appended');
    const chunk = this.#chunks[this.#chunkOf(seq)];
    if (chunk === undefined) return false;
    const slot = seq & (CHUNK_ENTRIES - 1);
    const index = chunk.slots === undefined ? slot : lowerBound(chunk.slots, chunk.count, slot);
    if (index >= chunk.count || chunk.slotAt(index) !== slot) return false;
    this.#select(chunk, index);
    return true;
  }

  #select(chunk: LogChunk, index: number): void {
    this.#index = index;
    if (chunk.isNarrow) {
      chunk.widen(index, this.#widened);
      this.#words = this.#widened;
      this.#at = 0;
    } else {
      this.#words = chunk.words;
      this.#at = index << WIDE_WORDS_LOG2;
    }
  }

  // The current entry.
  get id(): number {
    return this.#words[this.#at]! & 0x7fffffff;
  }
  get isDelete(): boolean {
    return this.#words[this.#at]! >= DELETED;
  }
  get main(): number {
    return mainOfWide(this.#words, this.#at);
  }
  get sub(): number {
    return this.#words[this.#at + 4]! & SUB_MASK;
  }
  get isDropped(): boolean {
    return this.#words[this.#at + 4]! >= DROPPED;
  }
  /** The key's entry before this one, −1 if there was none; it may be purged. */
  get previous(): number {
    return previousOfWide(this.#words, this.#at);
  }
  get slab(): number {
    return this.#words[this.#at + 5]!;
  }
  get kvOffset(): number {
    return this.#words[this.#at + 6]!;
  }
  get kvLength(): number {
    return this.#words[this.#at + 7]!;
  }

  /** Makes the first entry from `seq` on the current one and returns its number; {@link end} if there is none. */
  seekFrom(seq: number): number {
    if (seq >= this.#end) return this.#end;
    const first = this.#chunkBase << CHUNK_ENTRIES_LOG2;
    let index = seq < first ? 0 : this.#chunkOf(seq);
    let slot = seq < first ? 0 : seq & (CHUNK_ENTRIES - 1);
    for (; index < this.#chunks.length; index++, slot = 0) {
      const chunk = this.#chunks[index];
      if (chunk === undefined) continue;
      let at = slot;
      if (chunk.slots !== undefined) {
        at = this.#slotFrom(chunk.slots, chunk.count, slot);
        this.#slotHint = at;
      }
      if (at >= chunk.count) continue;
      this.#select(chunk, at);
      return (this.#chunkBase + index) * CHUNK_ENTRIES + chunk.slotAt(at);
    }
    return this.#end;
  }

  /** Makes the last entry up to `seq` the current one and returns its number; −1 if there is none. */
  seekBack(seq: number): number {
    let index = Math.min(this.#chunkOf(seq), this.#chunks.length - 1);
    let slot = seq >= this.#end ? CHUNK_ENTRIES - 1 : seq & (CHUNK_ENTRIES - 1);
    for (; index >= 0; index--, slot = CHUNK_ENTRIES - 1) {
      const chunk = this.#chunks[index];
      if (chunk === undefined) continue;
      let at = Math.min(slot, chunk.count - 1);
      if (chunk.slots !== undefined) {
        at = lowerBound(chunk.slots, chunk.count, slot + 1) - 1;
      }
      if (at < 0) continue;
      this.#select(chunk, at);
      return (this.#chunkBase + index) * CHUNK_ENTRIES + chunk.slotAt(at);
    }
    return -1;
  }

  /** Returns the sequence number of the first entry whose main revision is at least `main`. It may be purged. */
  firstFrom(main: number): number {
    // The last chunk that begins below `main` has it, or the next one begins with it.
    let low = 0;
    let high = this.#firstMains.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#firstMains[middle]! < main) low = middle + 1;
      else high = middle;
    }
    if (low === 0) return this.#chunkBase * CHUNK_ENTRIES;
    const chunk = this.#chunks[low - 1];
    const base = (this.#chunkBase + low - 1) * CHUNK_ENTRIES;
    if (chunk === undefined) return Math.min(base + CHUNK_ENTRIES, this.#end);
    let from = 0;
    let to = chunk.count;
    while (from < to) {
      const middle = (from + to) >>> 1;
      if (chunk.mainAt(middle) < main) from = middle + 1;
      else to = middle;
    }
    if (from === chunk.count) return Math.min(base + CHUNK_ENTRIES, this.#end);
    return base + chunk.slotAt(from);
  }

  /** Marks the current entry as one that compaction removes. */
  drop(seq: number): void {
    assert(!this.isDropped, 'an entry is dropped once');
    const chunk = this.#chunks[this.#chunkOf(seq)]!;
    chunk.drop(this.#index);
    this.#select(chunk, this.#index);
  }

  /** Returns the first sequence number after the chunk of `seq`. */
  chunkEnd(seq: number): number {
    return (Math.floor(seq / CHUNK_ENTRIES) + 1) * CHUNK_ENTRIES;
  }

  /** Dropped entries in the chunk of `seq`. */
  droppedInChunk(seq: number): number {
    return this.#chunks[this.#chunkOf(seq)]?.dropped ?? 0;
  }

  /** Takes the dropped entries out of the chunk of `seq`. */
  purge(seq: number): void {
    const index = this.#chunkOf(seq);
    const chunk = this.#chunks[index];
    if (chunk === undefined || chunk.dropped === 0) return;
    const isOpen = index === this.#chunks.length - 1 && (this.#end & (CHUNK_ENTRIES - 1)) !== 0;
    this.#entries -= chunk.dropped;
    this.bytes -= chunk.bytes;
    if (chunk.dropped === chunk.count && !isOpen) {
      this.#chunks[index] = undefined;
      this.#trim();
      return;
    }
    chunk.purge(isOpen ? CHUNK_ENTRIES - (this.#end & (CHUNK_ENTRIES - 1)) : 0);
    this.bytes += chunk.bytes;
  }

  /** Halves the memory of the chunks whose records have left the ring, which now begins at `firstSlab`. */
  narrowBelow(firstSlab: number): void {
    let index = Math.max(0, this.#wideFrom - this.#chunkBase);
    for (; index < this.#chunks.length - 1; index++) {
      const chunk = this.#chunks[index];
      if (chunk?.refersFrom(firstSlab)) break;
      if (chunk !== undefined) this.#narrow(chunk);
    }
    this.#wideFrom = this.#chunkBase + index;
  }

  /** Drops all entries. Scans that are in progress find no more. */
  dispose(): void {
    this.#chunks = [];
  }

  #narrow(chunk: LogChunk): void {
    this.bytes -= chunk.bytes;
    chunk.narrow();
    this.bytes += chunk.bytes;
  }

  /** Restored records and those of a long deletion were never in the ring, so their chunks become narrow at once. */
  #addChunk(seq: number, main: number): void {
    const full = this.#chunks[this.#chunks.length - 1];
    let spare: Uint32Array | undefined;
    if (full !== undefined && !full.refersFrom(1)) {
      const { words, slots } = full;
      this.#narrow(full);
      if (full.words !== words && slots === undefined) spare = words;
    }
    const chunk = new LogChunk(seq, main, spare);
    this.bytes += chunk.bytes;
    this.#chunks.push(chunk);
    this.#firstMains.push(main);
  }

  #chunkOf(seq: number): number {
    return Math.floor(seq / CHUNK_ENTRIES) - this.#chunkBase;
  }

  #slotFrom(slots: Uint16Array, count: number, slot: number): number {
    const hint = this.#slotHint;
    if (hint < count && slots[hint]! < slot && (hint + 1 >= count || slots[hint + 1]! >= slot))
      return hint + 1;
    return lowerBound(slots, count, slot);
  }

  /** Releases the empty chunks at the front, which no chain reaches any more. */
  #trim(): void {
    let empty = 0;
    while (empty < this.#chunks.length && this.#chunks[empty] === undefined) empty++;
    if (empty < CHUNKS_TRIMMED && empty < this.#chunks.length) return;
    this.#chunks.splice(0, empty);
    this.#firstMains.splice(0, empty);
    this.#chunkBase += empty;
  }
}

function lowerBound(slots: Uint16Array, count: number, slot: number): number {
  let low = 0;
  let high = count;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (slots[middle]! < slot) low = middle + 1;
    else high = middle;
  }
  return low;
}
