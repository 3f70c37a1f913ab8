/** The read half of the store: keys, ranges and history. `store.ts` describes the whole store and adds the writes. */

import { assert, type ByteWriter } from '../../base/stdx/index.ts';
import type { RevisionRecord } from './commit-listener.ts';
import { IndexCursor } from './index-cursor.ts';
import { Interval } from './interval.ts';
import { NO_PAGE } from './key-index/page-pool.ts';
import type { Loads } from './loads.ts';
import { RangeReader } from './range/range.ts';
import type { RangePage } from './range/range-page.ts';
import type { RangeQuery } from './range/range-query.ts';
import { beginRange, type RangedParts, type RangeRun } from './range/range-run.ts';
import { leaseOf } from './records/key-value.ts';
import type { KeyValueCursor } from './records/key-value-cursor.ts';
import { LogRecord } from './records/log-record.ts';
import { StoredKeyValue } from './records/stored-key-value.ts';
import { type ScanPlace, scanLog } from './scan-log.ts';
import type { StoreState } from './state.ts';

export abstract class ReadableStore {
  #state: StoreState;
  #reader: RangeReader;
  #cursor: StoredKeyValue;
  #interval: Interval;
  #scanned: LogRecord;
  #indexCursor: IndexCursor | undefined;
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
    this.#indexCursor = undefined;
  }

  /** The cursor for inspection. It is a different object once a snapshot has replaced the store's content. */
  get indexCursor(): IndexCursor {
    return (this.#indexCursor ??= new IndexCursor(this.#state));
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
   * Returns the KeyValue of a key at a readable revision, or undefined if the key is not live there. Revision 0 selects
   * the newest, including the writes of a running transaction.
   */
  find(keyBuf: Uint8Array, keyStart: number, keyEnd: number, revision = 0): KeyValueCursor | undefined {
    const id = this.#state.index.find(keyBuf, keyStart, keyEnd);
    return id < 0 ? undefined : this.#show(id, revision);
  }

  /** Adds the KeyValue that {@link find} would return to `loads`. The revision need not be readable. */
  load(loads: Loads, keyBuf: Uint8Array, keyStart: number, keyEnd: number, revision = 0): void {
    const state = this.#state;
    const id = state.index.find(keyBuf, keyStart, keyEnd);
    if (id < 0 || revision > state.revision || (revision > 0 && revision < state.compactedRevision)) return;
    if (state.isNewest(revision)) {
      if (state.index.table.version(id) > 0) state.loadNewest(id, loads);
      return;
    }
    const seq = state.seqAt(id, revision === 0 ? state.revision : revision);
    if (seq >= 0) state.load(seq, loads);
  }

  /** How long loads from the disk have been in progress without one ending, or 0 if there is none. */
  get loadingMs(): number {
    return this.#state.backend.disk?.loadingMs() ?? 0;
  }

  /** Returns the size of the key's newest KeyValue without reading it, or 0 if the key is not live. */
  lengthOf(keyBuf: Uint8Array, keyStart: number, keyEnd: number): number {
    const { index } = this.#state;
    const id = index.find(keyBuf, keyStart, keyEnd);
    return id < 0 || index.table.version(id) === 0 ? 0 : index.table.kvLength(id);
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
   * Starts a {@link range} that may be long, and appends what `page` allows. Returns undefined if that was all or the
   * query's status is not `ok`. Otherwise the returned run continues the range in steps that `page` limits. A step also ends before
   * a record that is not cached, whereas the read of a single key waits for it or is interrupted.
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
   * Like {@link forEachInRange}, but at a revision as in {@link find} and for a limited number of keys. Returns the key
   * to continue from, or undefined if none are left or `visit` returned false.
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

  /** Returns the key's value just before revision `main`, or undefined if it had none or `main - 1` is compacted. */
  previous(keyBuf: Uint8Array, keyStart: number, keyEnd: number, main: number): KeyValueCursor | undefined {
    const state = this.#state;
    if (main - 1 < state.compactedRevision) return undefined;
    const id = state.index.find(keyBuf, keyStart, keyEnd);
    if (id < 0) return undefined;
    const shown = this.#scanned.seq;
    // If a scan is visiting a change of this key, search backwards from there, because a hot key's chain may be long.
    const isShown = shown >= 0 && state.log.seek(shown) && state.log.id === id && state.log.main === main;
    const seq = isShown ? state.seqAtFrom(shown, main - 1) : state.seqAt(id, main - 1);
    return seq < 0 ? undefined : this.#cursor.setEntry(seq);
  }

  /**
   * Visits all changes of the revisions `from` to `to`, inclusive, in order. It stops at a revision boundary once
   * `recordsMax` or `bytesMax` is reached, and with `place` also within a very large revision or before a record that is not cached. Returns the revision to
   * continue from, which at the end is the one after `to` or after the newest. `from` must be at least
   * `compactedRevision`. `visit` may call only `previous`.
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

  /** Returns a copy of the key with the id that a {@link LeaseChangeListener} was given. */
  copyKey(keyId: number): Uint8Array {
    const { index } = this.#state;
    assert(index.table.version(keyId) > 0, 'the id belongs to a live key');
    return index.keyOf(keyId);
  }

  /** Passes the bytes of the key with this id to `show`. The key may be deleted, but not in a compacted revision. */
  showKey(keyId: number, show: (buf: Uint8Array, start: number, end: number) => void): void {
    this.#state.index.showKey(keyId, show);
  }

  /** Compares the keys with the ids that a {@link LeaseChangeListener} was given. */
  compareKeys(a: number, b: number): number {
    return this.#state.index.compareKeys(a, b);
  }
}
