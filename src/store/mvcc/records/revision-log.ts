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
import { assert, partitionPoint } from '../../../base/stdx/index.ts';
import { REVISION_MAX } from '../limits.ts';
import {
  CHUNK_ENTRIES,
  DELETED,
  DROPPED,
  LogChunk,
  mainOfWide,
  previousOfWide,
  putRevisions,
  SUB_MASK,
  WIDE_WORDS_LOG2,
} from './log-chunk.ts';

export class RevisionLog {
  /** The chunks that have entries or can still get some. One old key must not keep a place for every later chunk. */
  #chunks: LogChunk[] = [];
  /** The position of the last chunk that had to be searched for. */
  #chunkHint = 0;
  #end: number;
  #entries = 0;
  #lastMain = 0;
  /** The memory of all chunks. */
  bytes = 0;
  /** The first sequence number whose chunk may still refer to the ring. */
  #wideFrom = 0;

  /** Set by {@link seek}: the entry in the wide layout, its first word, and its position in its chunk. */
  #words: Uint32Array = new Uint32Array(0);
  #at = 0;
  #index = 0;
  readonly #widened = new Uint32Array(1 << WIDE_WORDS_LOG2);
  /** The position of the last slot found in a packed chunk. The next search starts there. */
  #slotHint = 0;

  constructor(firstSeq = 0) {
    assert(firstSeq % CHUNK_ENTRIES === 0, 'the log begins with a chunk');
    this.#end = firstSeq;
  }

  /** The sequence number of the next entry. */
  get end(): number {
    return this.#end;
  }

  /** Entries not purged, dropped ones included. */
  get entries(): number {
    return this.#entries;
  }

  get chunkCount(): number {
    return this.#chunks.length;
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
    const chunk = this.#chunkOf(seq);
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
    for (let index = this.#indexFrom(seq); index < this.#chunks.length; index++) {
      const chunk = this.#chunks[index]!;
      const slot = seq < chunk.firstSeq ? 0 : seq & (CHUNK_ENTRIES - 1);
      let at = slot;
      if (chunk.slots !== undefined) {
        at = this.#slotFrom(chunk.slots, chunk.count, slot);
        this.#slotHint = at;
      }
      if (at >= chunk.count) continue;
      this.#select(chunk, at);
      return chunk.firstSeq + chunk.slotAt(at);
    }
    return this.#end;
  }

  /** Makes the last entry up to `seq` the current one and returns its number; −1 if there is none. */
  seekBack(seq: number): number {
    for (let index = Math.min(this.#indexFrom(seq), this.#chunks.length - 1); index >= 0; index--) {
      const chunk = this.#chunks[index]!;
      if (chunk.firstSeq > seq) continue;
      const slot = Math.min(seq - chunk.firstSeq, CHUNK_ENTRIES - 1);
      let at = Math.min(slot, chunk.count - 1);
      if (chunk.slots !== undefined) {
        at = lowerBound(chunk.slots, chunk.count, slot + 1) - 1;
      }
      if (at < 0) continue;
      this.#select(chunk, at);
      return chunk.firstSeq + chunk.slotAt(at);
    }
    return -1;
  }

  /** Returns the sequence number of the first entry whose main revision is at least `main`. It may be purged. */
  firstFrom(main: number): number {
    // The last chunk that begins below `main` has it, or the next one begins with it.
    const chunks = this.#chunks;
    const low = partitionPoint(chunks, ({ firstMain }) => firstMain < main);
    if (low === 0) return chunks[0]?.firstSeq ?? this.#end;
    const chunk = chunks[low - 1]!;
    let from = 0;
    let to = chunk.count;
    while (from < to) {
      const middle = (from + to) >>> 1;
      if (chunk.mainAt(middle) < main) from = middle + 1;
      else to = middle;
    }
    if (from === chunk.count) return chunks[low]?.firstSeq ?? this.#end;
    return chunk.firstSeq + chunk.slotAt(from);
  }

  /** Marks the current entry as one that compaction removes. */
  drop(seq: number): void {
    assert(!this.isDropped, 'an entry is dropped once');
    const chunk = this.#chunkOf(seq)!;
    chunk.drop(this.#index);
    this.#select(chunk, this.#index);
  }

  /** Returns the first sequence number after the chunk of `seq`. */
  chunkEnd(seq: number): number {
    return (Math.floor(seq / CHUNK_ENTRIES) + 1) * CHUNK_ENTRIES;
  }

  /** Dropped entries in the chunk of `seq`. */
  droppedInChunk(seq: number): number {
    return this.#chunkOf(seq)?.dropped ?? 0;
  }

  /** Takes the dropped entries out of the chunk of `seq`. */
  purge(seq: number): void {
    const chunk = this.#chunkOf(seq);
    if (chunk === undefined || chunk.dropped === 0) return;
    const isOpen = this.#end < chunk.firstSeq + CHUNK_ENTRIES;
    this.#entries -= chunk.dropped;
    this.bytes -= chunk.bytes;
    if (chunk.dropped === chunk.count && !isOpen) {
      this.#chunks.splice(this.#indexFrom(seq), 1);
      return;
    }
    chunk.purge(isOpen ? CHUNK_ENTRIES - (this.#end & (CHUNK_ENTRIES - 1)) : 0);
    this.bytes += chunk.bytes;
  }

  /** Halves the memory of the chunks whose records have left the ring, which now begins at `firstSlab`. */
  narrowBelow(firstSlab: number): void {
    for (let index = this.#indexFrom(this.#wideFrom); index < this.#chunks.length - 1; index++) {
      const chunk = this.#chunks[index]!;
      if (chunk.refersFrom(firstSlab)) break;
      this.#narrow(chunk);
      this.#wideFrom = chunk.firstSeq + CHUNK_ENTRIES;
    }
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
    if (full?.firstSeq === seq - CHUNK_ENTRIES && !full.refersFrom(1)) {
      const { words, slots } = full;
      this.#narrow(full);
      if (full.words !== words && slots === undefined) spare = words;
    }
    const chunk = new LogChunk(seq, main, spare);
    this.bytes += chunk.bytes;
    this.#chunks.push(chunk);
  }

  #chunkOf(seq: number): LogChunk | undefined {
    const chunk = this.#chunks[this.#indexFrom(seq)];
    return chunk !== undefined && chunk.firstSeq <= seq ? chunk : undefined;
  }

  /** Returns the position of the chunk of `seq`, or of the next one if that is gone. */
  #indexFrom(seq: number): number {
    const chunks = this.#chunks;
    const first = seq - (seq & (CHUNK_ENTRIES - 1));
    // No chunk is missing after the last compaction, so a recent one is found by its distance from the end.
    const recent = chunks.length - Math.ceil((this.#end - first) / CHUNK_ENTRIES);
    if (recent >= 0 && chunks[recent]?.firstSeq === first) return recent;
    if (chunks[this.#chunkHint]?.firstSeq !== first) this.#chunkHint = this.#search(first);
    return this.#chunkHint;
  }

  #search(first: number): number {
    return partitionPoint(this.#chunks, ({ firstSeq }) => firstSeq < first);
  }

  #slotFrom(slots: Uint16Array, count: number, slot: number): number {
    const hint = this.#slotHint;
    if (hint < count && slots[hint]! < slot && (hint + 1 >= count || slots[hint + 1]! >= slot))
      return hint + 1;
    return lowerBound(slots, count, slot);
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
