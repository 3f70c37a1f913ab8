/**
 * Reads the key index and the revision log for inspection. Values are fetched only on request. The cursor is
 * at one key, and for the history also at one of that key's records. Between event-loop iterations only keys and sequence
 * numbers stay valid.
 */

import { EMPTY_BYTES, type KeySpan, type Loading, rangeOfSpan } from '../../base/stdx/index.ts';
import { Interval } from './interval.ts';
import { NO_PAGE } from './key-index/page-pool.ts';
import { Loads } from './loads.ts';
import type { KeyValueCursor } from './records/key-value-cursor.ts';
import { StoredKeyValue } from './records/stored-key-value.ts';
import type { StoreState } from './state.ts';

const READ_AHEAD_KEYS = 32;
const CACHE_LINE_BYTES = 64;

export class IndexCursor {
  readonly #state: StoreState;
  readonly #walk: Interval;
  readonly #cursor: StoredKeyValue;
  #id = 0;
  /** Keeps the compiler from removing the reads of `#readAhead`. */
  readonly #touched = new Int32Array(READ_AHEAD_KEYS);

  /** The current key is `keyBuf[keyStart, keyEnd)`. */
  keyBuf: Uint8Array = EMPTY_BYTES;
  keyStart = 0;
  keyEnd = 0;

  /** The current record. {@link seek} and {@link seekBack} set these fields. */
  revision = 0;
  isDelete = false;
  recordBytes = 0;
  /** The sequence number of the key's previous record, or −1. It may be compacted. */
  previous = -1;

  constructor(state: StoreState) {
    this.#state = state;
    this.#walk = new Interval(state.index.tree);
    this.#cursor = new StoredKeyValue(state);
  }

  /** Returns a copy of the current key. */
  key(): Uint8Array {
    return this.keyBuf.slice(this.keyStart, this.keyEnd);
  }

  /**
   * Visits the keys of a span in order, deleted ones included, until `visit` returns false. Returns the first key that was
   * not visited, or undefined if there is none.
   */
  visitKeys(span: KeySpan, visit: () => boolean): Uint8Array | undefined {
    const { index } = this.#state;
    const walk = this.#open(span);
    let continues = true;
    for (; walk.page !== NO_PAGE; walk.nextLeaf()) {
      for (let slot = walk.slot; slot < walk.slotEnd; slot++) {
        const id = index.tree.idAt(walk.page, slot);
        if (!continues) return index.keyOf(id);
        if ((slot - walk.slot) % READ_AHEAD_KEYS === 1) this.#readAhead(walk, slot);
        this.#moveTo(id);
        continues = visit();
      }
    }
    return undefined;
  }

  /** Counts the live keys in at most `leavesMax` leaves. `next` is the key to continue from, if any. */
  countKeys(span: KeySpan, leavesMax: number): { count: number; next: Uint8Array | undefined } {
    const state = this.#state;
    const { tree } = state.index;
    const isNewest = state.isNewest(state.revision);
    const walk = this.#open(span);
    let count = 0;
    for (let leaves = 0; walk.page !== NO_PAGE; walk.nextLeaf(), leaves++) {
      if (leaves >= leavesMax && walk.slot < walk.slotEnd) {
        return { count, next: state.index.keyOf(tree.idAt(walk.page, walk.slot)) };
      }
      const deleted = tree.entries(walk.page) - tree.liveEntries(walk.page);
      if (isNewest && (deleted === 0 || walk.isWholeLeaf)) {
        count += walk.slotEnd - walk.slot - deleted;
        continue;
      }
      for (let slot = walk.slot; slot < walk.slotEnd; slot++) {
        if (state.seqAt(tree.idAt(walk.page, slot), state.revision) >= 0) count++;
      }
    }
    return { count, next: undefined };
  }

  /** Returns the sequence number of the current key's value at a readable revision, or −1 if it has none. */
  seqAt(revision: number): number {
    return this.#state.seqAt(this.#id, revision);
  }

  /** Returns the sequence number of the newest record of `key`, by default of the current key, or −1. */
  newestSeq(key?: Uint8Array): number {
    const { index } = this.#state;
    const id = key === undefined ? this.#id : index.find(key, 0, key.length);
    return id < 0 ? -1 : index.table.seq(id);
  }

  /** Returns a sequence number after all records below `revision`, and not after any other. */
  seqOfRevision(revision: number): number {
    return this.#state.log.firstFrom(revision);
  }

  /** Moves to a record and its key. Returns false if there is none. */
  seek(seq: number): boolean {
    if (seq < 0 || !this.#state.log.seek(seq)) return false;
    this.#takeRecord();
    return true;
  }

  /** Moves to the last record up to `seq`, and returns its sequence number, or −1. */
  seekBack(seq: number): number {
    const found = seq < 0 ? -1 : this.#state.log.seekBack(seq);
    if (found >= 0) this.#takeRecord();
    return found;
  }

  /** Starts to load those of the records that are puts and not cached. */
  load(...seqs: number[]): Loading {
    const { log } = this.#state;
    const loads = new Loads();
    for (const seq of seqs) if (seq >= 0 && log.seek(seq) && !log.isDelete) this.#state.load(seq, loads);
    return loads.loading;
  }

  /** Fetches the KeyValue of a put. */
  read(seq: number): KeyValueCursor {
    return this.#cursor.setEntry(seq);
  }

  /**
   * Neighbouring keys are scattered in memory. Touching several in a tight loop lets the processor wait for all their
   * cache misses at once.
   */
  #readAhead({ page, slotEnd }: Interval, slot: number): void {
    const { tree, table, arena } = this.#state.index;
    const touched = this.#touched;
    const count = Math.min(READ_AHEAD_KEYS, slotEnd - slot);
    for (let at = 0; at < count; at++) touched[at] = table.address(tree.idAt(page, slot + at));
    for (let at = 0; at < count; at++) {
      const address = touched[at]! >>> 0;
      const segment = arena.segmentOf(address);
      const start = arena.offsetOf(address);
      touched[at] = segment[start]! + segment[Math.min(start + CACHE_LINE_BYTES / 2, segment.length - 1)]!;
    }
  }

  #open(span: KeySpan): Interval {
    const { key, rangeEnd } = rangeOfSpan(span);
    this.#walk.open(key, 0, key.length, rangeEnd, 0, rangeEnd.length);
    return this.#walk;
  }

  #takeRecord(): void {
    const { log } = this.#state;
    this.revision = log.main;
    this.isDelete = log.isDelete;
    this.recordBytes = log.kvLength;
    this.previous = log.previous;
    this.#moveTo(log.id);
  }

  #moveTo(id: number): void {
    const { arena, table } = this.#state.index;
    const address = table.address(id);
    this.#id = id;
    this.keyBuf = arena.segmentOf(address);
    this.keyStart = arena.offsetOf(address);
    this.keyEnd = this.keyStart + table.keyLength(id);
  }
}
