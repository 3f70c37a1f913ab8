import { assert } from '../../base/stdx/index.ts';
import type { CommitListener } from './commit-listener.ts';
import { Interval } from './interval.ts';
import { NO_PAGE } from './key-index/page-pool.ts';
import type { LeaseChangeListener } from './lease-listener.ts';
import { RING_TOMBSTONE_BYTES_MAX } from './limits.ts';
import {
  framedBytesMax,
  keyFieldBytes,
  leaseOf,
  type Span,
  writeKeyValue,
  writeTombstone,
} from './records/key-value.ts';
import type { KeyValueCursor } from './records/key-value-cursor.ts';
import { CommittedEntries } from './records/log-record.ts';
import { REVISION_KEY_BYTES, TOMBSTONE_KEY_BYTES } from './records/revision-key.ts';
import { StoredKeyValue } from './records/stored-key-value.ts';
import type { StoreState } from './state.ts';

const MASK_32 = 0xffffffffn;

/** A visitor must not call the store. */
export type KeyValueVisitor = (kv: KeyValueCursor) => void;

/**
 * The write transaction. Each change goes straight into the slab, log and index under the main revision `revision + 1`,
 * and `end` makes that the store's revision. There is no rollback, so writers must check first.
 *
 * A transaction that changes very many keys is suspended between slices so that other requests can run. They read the
 * state before it, like any older revision. Compactions and flushes wait for it to end.
 */
export class WriteTxn {
  readonly #state: StoreState;
  readonly #committed: CommittedEntries;
  readonly #interval: Interval;
  readonly #span: Span = { start: 0, end: 0 };
  commitListener: CommitListener | undefined;
  leaseListener: LeaseChangeListener | undefined;
  /** Operations of all transactions before the open one. */
  #operationsBefore = 0;
  /** The counts of the hidden state: the transaction's own while it is suspended, and else those from before it. */
  #keyCount = 0;
  #sizeBytes = 0;
  /** The cursor that visitors of a deletion receive. */
  readonly #cursor: StoredKeyValue;

  constructor(state: StoreState) {
    this.#state = state;
    this.#committed = new CommittedEntries(state);
    this.#interval = new Interval(state.index.tree);
    this.#cursor = new StoredKeyValue(state);
  }

  begin(): void {
    const state = this.#state;
    assert(!state.isTxnOpen, 'one write transaction at a time');
    state.isTxnOpen = true;
    state.changes = 0;
    this.#keyCount = state.keyCount;
    this.#sizeBytes = state.sizeBytes;
    this.#operationsBefore = this.#operations;
  }

  /** Lets other requests read until {@link resume}. */
  suspend(): void {
    const state = this.#state;
    assert(state.isTxnOpen && !state.isTxnSuspended, 'an open transaction is suspended');
    state.isTxnSuspended = true;
    this.#exchangeSizes();
  }

  resume(): void {
    const state = this.#state;
    assert(state.isTxnSuspended, 'a suspended transaction is resumed');
    state.isTxnSuspended = false;
    this.#exchangeSizes();
  }

  #exchangeSizes(): void {
    const state = this.#state;
    const { keyCount, sizeBytes } = state;
    state.keyCount = this.#keyCount;
    state.sizeBytes = this.#sizeBytes;
    this.#keyCount = keyCount;
    this.#sizeBytes = sizeBytes;
  }

  /** Includes the reads that a transaction makes through the store. */
  get #operations(): number {
    const { puts, deletes, ranges } = this.#state.counters;
    return puts + deletes + ranges;
  }

  end(): number {
    const state = this.#state;
    assert(state.isTxnOpen && !state.isTxnSuspended, 'only an open transaction ends');
    assert(!this.isDeleting, 'a deletion is finished before its transaction');
    state.isTxnOpen = false;
    if (this.#operations - this.#operationsBefore !== 1) state.counters.txns++;
    const changes = state.changes;
    if (changes === 0) return state.revision;
    state.changes = 0;
    state.revision++;
    if (this.commitListener !== undefined) {
      this.#committed.revision = state.revision;
      this.#committed.count = changes;
      this.commitListener.onCommit(this.#committed);
    }
    state.ring.release(state.committedSeq);
    return state.revision;
  }

  put(
    keyBuf: Uint8Array,
    keyStart: number,
    keyEnd: number,
    valueBuf: Uint8Array,
    valueStart: number,
    valueEnd: number,
    lease: bigint,
  ): void {
    const state = this.#state;
    assert(state.isTxnOpen, 'a put needs a transaction');
    assert(keyEnd > keyStart, 'a key has at least one byte');
    const { index, log, ring, counters } = state;
    counters.puts++;
    counters.putBytes += keyEnd - keyStart + valueEnd - valueStart;
    const table = index.table;
    const main = state.revision + 1;
    const hash = index.hash(keyBuf, keyStart, keyEnd);
    let id = index.findHashed(hash, keyBuf, keyStart, keyEnd);
    const isNew = id < 0;
    let create = main;
    let version = 1;
    let previous = -1;
    if (isNew) {
      id = index.add(hash, keyBuf, keyStart, keyEnd);
    } else {
      previous = table.seq(id);
      const old = table.version(id);
      if (old > 0) {
        create = table.createRevision(id);
        version = old + 1;
        state.liveBytes -= REVISION_KEY_BYTES + table.kvLength(id);
      }
    }
    let leaseLow = 0;
    let leaseHigh = 0;
    if (lease !== 0n) {
      leaseLow = Number(lease & MASK_32);
      leaseHigh = Number((lease >> 32n) & MASK_32);
    }
    const span = this.#span;
    ring.reserve(framedBytesMax(keyEnd - keyStart, valueEnd - valueStart), log.end);
    // biome-ignore format: one line per group of arguments
    writeKeyValue(
      ring.buf, ring.len, keyBuf, keyStart, keyEnd, create, main, version,
      valueBuf, valueStart, valueEnd, leaseLow, leaseHigh, span,
    );
    ring.len = span.end;
    const length = span.end - span.start;
    const sub = state.changes++;
    const seq = log.append(id, false, main, sub, previous, ring.slab, span.start, length);
    table.setNewest(id, main, sub, seq, ring.slab, span.start, length);
    const fromLow = table.leaseLow(id);
    const fromHigh = table.leaseHigh(id);
    table.setLife(id, create, version, leaseLow, leaseHigh);
    // An unchanged ID counts too, because a restored key can name a lease that was granted only later.
    if ((fromLow | fromHigh | leaseLow | leaseHigh) !== 0) {
      this.leaseListener?.onLeaseChange(id, leaseOf(fromLow, fromHigh), lease);
    }
    if (isNew) index.tree.insert(id);
    else if (version === 1) index.tree.adjustLive(id, 1);
    if (version === 1) state.keyCount++;
    state.liveBytes += REVISION_KEY_BYTES + length;
    state.slice.left--;
    this.#account(REVISION_KEY_BYTES + length);
  }

  /** `visit` is called for each KeyValue before it is deleted. */
  deleteRange(
    keyBuf: Uint8Array,
    keyStart: number,
    keyEnd: number,
    rangeEndBuf: Uint8Array,
    rangeEndStart: number,
    rangeEndEnd: number,
    visit?: KeyValueVisitor,
  ): number {
    const state = this.#state;
    assert(state.isTxnOpen && !this.isDeleting, 'a delete needs a transaction');
    state.counters.deletes++;
    if (rangeEndEnd === rangeEndStart) {
      const id = state.index.find(keyBuf, keyStart, keyEnd);
      return id < 0 ? 0 : this.deleteKey(id, visit);
    }
    this.#interval.open(keyBuf, keyStart, keyEnd, rangeEndBuf, rangeEndStart, rangeEndEnd);
    return this.deleteMore(visit);
  }

  /** True if the last deletion has stopped at the end of its slice. */
  get isDeleting(): boolean {
    return this.#interval.page !== NO_PAGE;
  }

  /** Deletes the next keys of the interval; returns how many. */
  deleteMore(visit?: KeyValueVisitor): number {
    const state = this.#state;
    const { table, tree } = state.index;
    const walk = this.#interval;
    let deleted = 0;
    while (walk.page !== NO_PAGE && state.slice.left > 0) {
      if (tree.liveEntries(walk.page) === 0) {
        state.slice.left--;
        walk.nextLeaf();
        continue;
      }
      const { slot: from, slotEnd } = walk;
      const to = Math.min(slotEnd, from + state.slice.left);
      let inLeaf = 0;
      for (let slot = from; slot < to; slot++) {
        const id = tree.idAt(walk.page, slot);
        if (table.version(id) === 0) continue;
        if (visit !== undefined) visit(this.#cursor.setNewest(id));
        this.#delete(id);
        inLeaf++;
      }
      tree.adjustLeafLive(walk.page, -inLeaf);
      deleted += inLeaf;
      state.slice.left -= to - from;
      if (to === slotEnd) walk.nextLeaf();
      else walk.slot = to;
    }
    return deleted;
  }

  /** Deletes the key with this id if it is live. Returns the number of deleted keys. */
  deleteKey(id: number, visit?: KeyValueVisitor): number {
    const { index } = this.#state;
    if (index.table.version(id) === 0) return 0;
    if (visit !== undefined) visit(this.#cursor.setNewest(id));
    this.#delete(id);
    index.tree.adjustLive(id, -1);
    this.#state.slice.left--;
    return 1;
  }

  /** Writes a tombstone; the caller corrects the leaf's live count. */
  #delete(id: number): void {
    const { index, log, ring } = this.#state;
    const { arena, table } = index;
    const main = this.#state.revision + 1;
    const keyLength = table.keyLength(id);
    const span = this.#span;
    let slab = 0;
    span.start = 0;
    span.end = keyFieldBytes(keyLength);
    if (this.#state.pendingBytes < RING_TOMBSTONE_BYTES_MAX) {
      const address = table.address(id);
      const keyStart = arena.offsetOf(address);
      ring.reserve(framedBytesMax(keyLength, 0), log.end);
      writeTombstone(
        ring.buf,
        ring.len,
        arena.segmentOf(address),
        keyStart,
        keyStart + keyLength,
        main,
        span,
      );
      ring.len = span.end;
      slab = ring.slab;
    }
    const length = span.end - span.start;
    const sub = this.#state.changes++;
    this.#state.liveBytes -= REVISION_KEY_BYTES + table.kvLength(id);
    const seq = log.append(id, true, main, sub, table.seq(id), slab, span.start, length);
    table.setNewest(id, main, sub, seq, slab, span.start, length);
    const lease = leaseOf(table.leaseLow(id), table.leaseHigh(id));
    table.setLife(id, 0, 0, 0, 0);
    if (lease !== 0n) this.leaseListener?.onLeaseChange(id, lease, 0n);
    this.#state.keyCount--;
    this.#account(TOMBSTONE_KEY_BYTES + keyFieldBytes(keyLength));
  }

  #account(bytes: number): void {
    const state = this.#state;
    state.countRecord(bytes, 1);
    state.pendingRecords++;
    state.pendingBytes += bytes;
  }
}
