/** The half of the store that only reads: keys, ranges and history. `store.ts` describes the whole and adds the writes. */
import { assert, type ByteWriter } from '../stdx/index.js';
import type { RevisionRecord } from './commit-listener.js';
import { Interval } from './interval.js';
import { NO_PAGE } from './key-index/page-pool.js';
import { RangeReader } from './range/range.js';
import type { RangePage } from './range/range-page.js';
import type { RangeQuery } from './range/range-query.js';
import { beginRange, type RangedParts, type RangeRun } from './range/range-run.js';
import { leaseOf } from './records/key-value.js';
import type { KeyValueCursor } from './records/key-value-cursor.js';
import { LogRecord } from './records/log-record.js';
import { StoredKeyValue } from './records/stored-key-value.js';
import { type ScanPlace, scanLog } from './scan-log.js';
import type { StoreState } from './state.js';

export abstract class ReadableStore {
  #state: StoreState;
  #reader: RangeReader;
  #cursor: StoredKeyValue;
  #interval: Interval;
  #scanned: LogRecord;
  readonly #rangedParts = (): RangedParts => {
    const { revision, compactedRevision, isTxnOpen, isTxnSuspended } = this.#state;
    return { reader: this.#reader, revision, compactedRevision, isWriting: isTxnOpen && !isTxnSuspended };
  };

  constructor(state: StoreState) {
    this.#state = state;
    this.#reader = new RangeReader(state);
    this.#cursor = new StoredKeyValue(state);
    this.#interval = new Interval(state.index.tree);
    this.#scanned = new LogRecord(state);
  }

  /** Reads from another state from now on. */
  protected readFrom(state: StoreState): void {
    this.#state = state;
    this.#reader = new RangeReader(state);
    this.#cursor = new StoredKeyValue(state);
    this.#interval = new Interval(state.index.tree);
    this.#scanned = new LogRecord(state);
  }

  /** The newest revision that is complete; 1 in an empty store. */
  get revision(): number {
    return this.#state.revision;
  }

  /** The lowest readable revision if something was compacted, else −1. */
  get compactedRevision(): number {
    return this.#state.compactedRevision;
  }

  /**
   * The KeyValue of a key at a readable revision, undefined if it does not live there; at 0, which is usual, the newest, with the
   * writes of a transaction that is at work.
   */
  find(keyBuf: Uint8Array, keyStart: number, keyEnd: number, revision = 0): KeyValueCursor | undefined {
    const id = this.#state.index.find(keyBuf, keyStart, keyEnd);
    return id < 0 ? undefined : this.#show(id, revision);
  }

  #show(id: number, revision: number): KeyValueCursor | undefined {
    const state = this.#state;
    if (state.isNewest(revision))
      return state.index.table.version(id) === 0 ? undefined : this.#cursor.setNewest(id);
    const seq = state.seqAt(id, revision === 0 ? state.revision : revision);
    return seq < 0 ? undefined : this.#cursor.setEntry(seq);
  }

  /** Appends the `kvs` fields (number 2) of a RangeResponse to `out` and sets the outcome in `query`. */
  range(query: RangeQuery, out: ByteWriter): void {
    this.#reader.range(query, out);
  }

  /**
   * Begins a {@link range} that may be long: appends what `page` allows. If that was all, or if the query's status is not
   * `ok`, it is over; else the run that is returned goes on with it, in steps that `page` bounds, too.
   */
  beginRange(query: RangeQuery, page: RangePage, out: ByteWriter): RangeRun | undefined {
    if (query.rangeEndEnd === query.rangeEndStart) {
      this.range(query, out);
      return undefined;
    }
    this.#state.counters.ranges++;
    return beginRange(this.#rangedParts, query, page, out);
  }

  /**
   * Visits the newest KeyValues of an interval in key order until `visit` returns false. `visit` must not call the
   * store.
   */
  forEachInRange(
    keyBuf: Uint8Array,
    keyStart: number,
    keyEnd: number,
    rangeEndBuf: Uint8Array,
    rangeEndStart: number,
    rangeEndEnd: number,
    visit: (kv: KeyValueCursor) => boolean,
  ): void {
    const key = keyBuf.subarray(keyStart, keyEnd);
    const rangeEnd = rangeEndBuf.subarray(rangeEndStart, rangeEndEnd);
    if (rangeEnd.length > 0) this.visitRange(key, rangeEnd, 0, Number.POSITIVE_INFINITY, visit);
    else {
      const kv = this.find(key, 0, key.length);
      if (kv !== undefined) visit(kv);
    }
  }

  /**
   * {@link forEachInRange} at a revision as in {@link find}, and of about so many keys. Returns the key to go on from;
   * undefined if there is no more, or `visit` has returned false.
   */
  visitRange(
    key: Uint8Array,
    rangeEnd: Uint8Array,
    revision: number,
    visitsMax: number,
    visit: (kv: KeyValueCursor) => boolean,
  ): Uint8Array | undefined {
    const state = this.#state;
    const { tree } = state.index;
    const isNewest = state.isNewest(revision);
    const walk = this.#interval;
    walk.open(key, 0, key.length, rangeEnd, 0, rangeEnd.length);
    let visits = 0;
    for (; walk.page !== NO_PAGE; walk.nextLeaf()) {
      if (visits >= visitsMax) return state.index.keyOf(tree.idAt(walk.page, walk.slot));
      const count = walk.slotEnd - walk.slot;
      visits += count;
      state.slice.left -= count;
      if (isNewest && tree.liveEntries(walk.page) === 0) continue;
      for (let slot = walk.slot; slot < walk.slotEnd; slot++) {
        const kv = this.#show(tree.idAt(walk.page, slot), revision);
        if (kv !== undefined && !visit(kv)) return undefined;
      }
    }
    return undefined;
  }

  /** The key's value just before revision `main`; undefined without one, or if `main - 1` is compacted. */
  previous(keyBuf: Uint8Array, keyStart: number, keyEnd: number, main: number): KeyValueCursor | undefined {
    const state = this.#state;
    if (main - 1 < state.compactedRevision) return undefined;
    const id = state.index.find(keyBuf, keyStart, keyEnd);
    if (id < 0) return undefined;
    const shown = this.#scanned.seq;
    // While a scan shows a change of this key, the way back begins there: a hot key's chain may be long.
    const isShown = shown >= 0 && state.log.seek(shown) && state.log.id === id && state.log.main === main;
    const seq = isShown ? state.seqAtFrom(shown, main - 1) : state.seqAt(id, main - 1);
    return seq < 0 ? undefined : this.#cursor.setEntry(seq);
  }

  /**
   * Visits all changes of the revisions `from` to `to`, both included, in order. Stops at a revision's boundary once
   * `recordsMax` or `bytesMax` is reached; with `place`, also within a very large revision. Returns the revision to go on
   * from (at the end, the one behind `to` or behind the newest). The caller keeps
   * `from` at or above `compactedRevision`. `visit` may call `previous`, nothing else.
   */
  scanRevisions(
    from: number,
    to: number,
    recordsMax: number,
    bytesMax: number,
    visit: (record: RevisionRecord) => void,
    place?: ScanPlace,
  ): number {
    assert(from >= this.#state.compactedRevision, 'a scan begins at a readable revision');
    const bounds = { to: Math.min(to, this.revision), recordsMax, bytesMax };
    return scanLog(this.#state, this.#scanned, from, bounds, visit, place);
  }

  /** Visits the live keys that have a lease, in no order. */
  forEachLeased(visit: (keyId: number, lease: bigint) => void): void {
    const { table } = this.#state.index;
    for (let id = 0; id < table.idBound; id++) {
      if (table.address(id) === 0 || table.version(id) === 0) continue;
      const lease = leaseOf(table.leaseLow(id), table.leaseHigh(id));
      if (lease !== 0n) visit(id, lease);
    }
  }

  /** A copy of the key that a {@link LeaseChangeListener} knows by its number. */
  copyKey(keyId: number): Uint8Array {
    const { index } = this.#state;
    assert(index.table.version(keyId) > 0, 'the number is that of a live key');
    return index.keyOf(keyId);
  }

  /** Shows the bytes of a key with a number. It may be deleted, but not in a revision that is compacted. */
  showKey(keyId: number, show: (buf: Uint8Array, start: number, end: number) => void): void {
    this.#state.index.showKey(keyId, show);
  }

  /** The order of keys that a {@link LeaseChangeListener} knows by their numbers. */
  compareKeys(a: number, b: number): number {
    return this.#state.index.compareKeys(a, b);
  }
}
