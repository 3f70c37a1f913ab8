/**
 * etcd's multi-version store. Every change of a key makes a record at a revision `(main, sub)`: main counts
 * transactions that changed something, sub the changes within one. Reads see the store as it was at any revision that
 * is not compacted.
 *
 * Three places hold a record: the revision log and the key index say which revisions there are and what is newest,
 * the slab ring has the bytes of recent ones, the backend has all that is committed. A put encodes its KeyValue once,
 * as it is stored, sent and shown to watchers:
 *
 *     put -> slab (bytes) -> log entry -> key record        end() -> revision + 1, commit listener
 *     flush -> backend transaction (bytes by reference) -> committed: the slab may leave the ring
 *     range -> tree or hash -> key record (an older revision: chain in the log) -> slab or backend -> response
 *
 * The store is deterministic and synchronous except for `flush`. It knows no clock and no request. This file has the writes and
 * the maintenance; the reads are in `readable-store.ts`.
 */
import { assert } from '../../base/stdx/index.ts';
import type { Backend, BackendSnapshot, BackendTransaction } from './backend.ts';
import type { CommitListener } from './commit-listener.ts';
import { Compaction } from './compaction.ts';
import { type CompactionHash, CompactionHashes } from './compaction-hashes.ts';
import { type CapturedFlush, captureFlush } from './flush.ts';
import { HashKvRun } from './hash-kv.ts';
import { IndexImages } from './index-image/index-images.ts';
import type { LeaseChangeListener } from './lease-listener.ts';
import { HASHED_PER_DELETE } from './limits.ts';
import type { RangeStatus } from './range/range-query.ts';
import { ReadableStore } from './readable-store.ts';
import { knownView } from './record-lengths.ts';
import { Scrub } from './scrub.ts';
import type { SliceBudget } from './slice-budget.ts';
import { StoreState } from './state.ts';
import { StoreBuilder } from './store-builder.ts';
import { StoreCounters } from './store-counters.ts';
import type { StoreOptions } from './store-options.ts';
import { type KeyValueVisitor, WriteTxn } from './write-txn.ts';

/** As in etcd, compacting at the revision of the last compaction also yields `compacted`. */
export type CompactStatus = RangeStatus;

export class Store extends ReadableStore {
  readonly counters: StoreCounters;
  readonly #backend: Backend;
  readonly #options: StoreOptions;
  #state: StoreState;
  #compaction: Compaction;
  #images: IndexImages;
  #hashes: CompactionHashes;
  #txn: WriteTxn;
  #commitListener: CommitListener | undefined;
  #leaseListener: LeaseChangeListener | undefined;

  constructor(backend: Backend, options: StoreOptions = {}) {
    const complete = { ...options, counters: options.counters ?? new StoreCounters() };
    const state = new StoreState(backend, complete);
    super(state);
    this.counters = complete.counters;
    this.#options = complete;
    this.#backend = backend;
    this.#state = state;
    this.#compaction = new Compaction(state);
    this.#images = new IndexImages(state, this.#compaction);
    this.#hashes = new CompactionHashes(state);
    this.#txn = new WriteTxn(state);
  }

  /**
   * Reads the backend's records into the index and resumes an interrupted compaction. It must be called once and first,
   * unless the backend is empty. `builder` may already hold an image.
   *
   * @throws CorruptStoreError if the backend holds something that no store wrote.
   */
  restore(builder = this.builder(), onRead?: (records: number) => void): void {
    assert(this.#state.log.end === 0, 'a store is restored before its first write');
    builder.addRest(onRead);
    this.#adopt(builder);
  }

  /** Like {@link restore}, after the content of the backend was replaced. */
  reload(): void {
    const builder = this.builder();
    builder.postpone();
    this.replace(builder);
  }

  /** Returns a builder for content that can replace this store's. The store keeps serving in the meantime. */
  builder(): StoreBuilder {
    return new StoreBuilder(this.#backend, this.#options);
  }

  /**
   * Installs the built state, which must be later than the current one and already in the backend. It must not be
   * called within a running write transaction, and a suspended one is discarded. Hashes in progress restart, and
   * watchers continue from their revisions.
   */
  replace(builder: StoreBuilder): void {
    assert(!this.#state.isTxnOpen || this.isSuspended, 'a store is replaced between transactions');
    const before = this.#state.revision;
    if (builder.isPostponed) {
      // Reads that wait for their clients still refer to the old state, and will only find that it was replaced.
      this.#state.index.dispose();
      this.#state.log.dispose();
      const rebuilt = this.builder();
      rebuilt.onGrowth = builder.onGrowth;
      rebuilt.addRest();
      this.#adopt(rebuilt);
    } else {
      this.#adopt(builder);
    }
    assert(this.#state.revision >= before, 'a store is replaced by a later one');
    this.#commitListener?.onReplaced?.();
  }

  /** Every part references the state, so all are recreated. Work in progress elsewhere continues with the old ones. */
  #adopt(builder: StoreBuilder): void {
    const { state, compaction, images } = builder.finish(this.#backend);
    this.#state = state;
    this.#compaction = compaction;
    this.#images = images;
    this.#hashes = new CompactionHashes(state);
    this.#txn = new WriteTxn(state);
    this.#txn.commitListener = this.#commitListener;
    this.#txn.leaseListener = this.#leaseListener;
    this.readFrom(state);
  }

  /** Registers the single listener for all later revisions. */
  listenToCommits(listener: CommitListener): void {
    assert(this.#commitListener === undefined, 'there is only one commit listener');
    this.#commitListener = listener;
    this.#txn.commitListener = listener;
  }

  /** Registers the single listener for lease changes. Keys loaded by `restore` and `replace` are not reported. */
  listenToLeases(listener: LeaseChangeListener): void {
    assert(this.#leaseListener === undefined, 'there is only one lease listener');
    this.#leaseListener = listener;
    this.#txn.leaseListener = listener;
  }

  /** The last compaction whose removal is committed, or −1 if there is none. A `physical` compaction waits for it. */
  get finishedCompactRevision(): number {
    return this.#compaction.finished;
  }

  /** The index images of the current content. */
  get images(): IndexImages {
    return this.#images;
  }

  /** The number of live keys. */
  get keyCount(): number {
    return this.#state.keyCount;
  }

  /** The key and value bytes of all records, including superseded ones that are not removed yet. */
  get sizeBytes(): number {
    return this.#state.sizeBytes;
  }

  /** The bytes of the old revisions and tombstones, which a compaction removes. */
  get historyBytes(): number {
    return Math.max(0, this.#state.sizeBytes - this.#state.liveBytes);
  }

  /** The number of records that take half a page in etcd, and a whole one here. */
  get halfPageRecords(): number {
    return this.#state.halfPageRecords;
  }

  /** Bytes of memory that the ring holds. */
  get ringBytes(): number {
    return this.#state.ring.bytes;
  }

  /** See {@link StoreState.neededBytes}. */
  get neededBytes(): number {
    return this.#state.neededBytes;
  }

  /** See {@link StoreState.lingeringBytes}. */
  get lingeringBytes(): number {
    return this.#state.lingeringBytes;
  }

  /** Opens the one write transaction. */
  begin(): void {
    this.#txn.begin();
  }

  /** The budget of the current slice. Do not keep it: {@link replace} creates a new one. */
  get slice(): SliceBudget {
    return this.#state.slice;
  }

  /** Ends a slice. Until the next one, readers see the state before any open transaction. */
  suspend(): void {
    if (this.#state.isTxnOpen) this.#txn.suspend();
  }

  /** Begins the next slice. */
  resume(): void {
    this.slice.begin();
    if (this.isSuspended) this.#txn.resume();
  }

  /** True while a transaction is suspended. Compactions and flushes wait for its end. */
  get isSuspended(): boolean {
    return this.#state.isTxnSuspended;
  }

  /**
   * The revision for response headers: `revision + 1` if the open transaction changed something, and else `revision`.
   */
  get writeRevision(): number {
    return this.#state.changes > 0 ? this.#state.revision + 1 : this.#state.revision;
  }

  /** Sets a key to `valueBuf[valueStart, valueEnd)`; lease 0 is none. The bytes are copied. */
  put(
    keyBuf: Uint8Array,
    keyStart: number,
    keyEnd: number,
    valueBuf: Uint8Array,
    valueStart: number,
    valueEnd: number,
    lease: bigint,
  ): void {
    this.#txn.put(keyBuf, keyStart, keyEnd, valueBuf, valueStart, valueEnd, lease);
  }

  /**
   * Deletes the live keys of the interval (range end as in {@link RangeQuery}) in order and returns their number.
   * `visit` is called for each before it is deleted. Keys may remain when the slice ends: see {@link isDeleting}.
   */
  deleteRange(
    keyBuf: Uint8Array,
    keyStart: number,
    keyEnd: number,
    rangeEndBuf: Uint8Array,
    rangeEndStart: number,
    rangeEndEnd: number,
    visit?: KeyValueVisitor,
  ): number {
    return this.#txn.deleteRange(keyBuf, keyStart, keyEnd, rangeEndBuf, rangeEndStart, rangeEndEnd, visit);
  }

  /** True if the last {@link deleteRange} stopped at the end of its slice. {@link deleteMore} continues it. */
  get isDeleting(): boolean {
    return this.#txn.isDeleting;
  }

  deleteMore(visit?: KeyValueVisitor): number {
    return this.#txn.deleteMore(visit);
  }

  /** Deletes the live key with this id. */
  deleteKey(keyId: number): void {
    this.counters.deletes++;
    const deleted = this.#txn.deleteKey(keyId);
    assert(deleted === 1, 'the id belongs to a live key');
  }

  /** Closes the transaction, notifies the commit listener, returns the store's revision. */
  end(): number {
    return this.#txn.end();
  }

  /** The number of records, marks and compaction deletes that are not passed to the backend yet. */
  get pendingCount(): number {
    return this.#state.pendingRecords + this.#compaction.pendingCount;
  }

  /** True if a compaction waits for the next flush. */
  get needsFlush(): boolean {
    return this.#compaction.needsFlush;
  }

  /** Bytes of the records that are pending. */
  get pendingBytes(): number {
    return this.#state.pendingBytes;
  }

  /**
   * Writes all pending changes and whatever `extra` adds (the applied index) in one backend transaction. Several
   * flushes may be outstanding, except while {@link isFlushingInParts}. It must not be called within a write
   * transaction. A rejection is fatal to the member.
   */
  async flush(extra: (tx: BackendTransaction) => void): Promise<void> {
    await this.captureFlush(extra).write();
  }

  /**
   * Like {@link flush}, but writes nothing until the result's `write` is called. The store may change meanwhile. No other flush may begin
   * before that call, and it must not be made after the content has been replaced.
   */
  captureFlush(extra: (tx: BackendTransaction) => void): CapturedFlush {
    return captureFlush(this.#state, this.#compaction, extra);
  }

  /** True while a very large flush spans several event-loop iterations. Further flushes and compactions wait for it. */
  get isFlushingInParts(): boolean {
    return this.#state.isFlushingInParts;
  }

  /** Makes revisions below `revision` unreadable at once and schedules the removal of what only they needed. */
  compact(revision: number): CompactStatus {
    const state = this.#state;
    assert(!state.isTxnOpen, 'a compaction runs between transactions');
    if (revision <= state.compactedRevision) return 'compacted';
    if (revision > state.revision) return 'future';
    this.#hashes.schedule(revision, state.compactedRevision);
    this.#compaction.schedule(revision);
    return 'ok';
  }

  /**
   * Removes about `recordsMax` compacted records and returns true while more remain. The deletes are written by the
   * next flush, and the removal waits for a flush after a few thousand of them. It may be interrupted.
   */
  compactSome(recordsMax: number): boolean {
    if (this.isSuspended || this.isFlushingInParts) return true;
    assert(!this.#state.isTxnOpen, 'a compaction runs between transactions');
    // The records are hashed before they are removed.
    if (this.#compaction.isBetweenPasses && !this.#hashes.step(recordsMax * HASHED_PER_DELETE)) return true;
    return this.#compaction.step(recordsMax, this.#hashes.passedRevision);
  }

  /**
   * Starts a hash of the records up to `revision` (0 for the newest). With `isLasting`, the hash at the revision of a
   * recent compaction is the one from before it, so that it does not matter which members have compacted.
   */
  hashKv(revision: number, isLasting = false): HashKvRun {
    return new HashKvRun(() => ({ state: this.#state, hashes: this.#hashes }), revision, isLasting);
  }

  /** A view of what the backend has committed, to be written as a file. */
  snapshot(): BackendSnapshot {
    return knownView(this.#state, this.#compaction);
  }

  /** Passes such a view to `own`, and closes it if that throws. All of it may be interrupted. */
  withSnapshot<T>(own: (view: BackendSnapshot) => T): T {
    const view = this.snapshot();
    try {
      return own(view);
    } catch (error) {
      view.close();
      throw error;
    }
  }

  /** Starts a pass over all stored records. The caller closes it. */
  scrub(): Scrub {
    return new Scrub(() => this.#state);
  }

  /** Returns the hash that was saved before a compaction. */
  compactionHash(revision: number): CompactionHash | undefined {
    return this.#hashes.find(revision);
  }

  /**
   * Throws unless the index and the log agree and satisfy their invariants. It is slow and meant for tests and tools.
   */
  validate(): void {
    const { isSuspended } = this;
    // Writes of a suspended transaction count as well.
    if (isSuspended) this.#txn.resume();
    this.#state.validate(!this.#compaction.isIdle);
    if (isSuspended) this.#txn.suspend();
  }
}
