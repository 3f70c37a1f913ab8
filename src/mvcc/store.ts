/**
 * etcd's multi-version store. Every change of a key makes a record at a revision `(main, sub)`: main counts
 * transactions that changed something, sub the changes within one. Reads see the store as it was at any revision that
 * is not compacted.
 *
 * Three places hold a record: the revision log and the key index say which revisions there are and what is newest,
 * the slab ring has the bytes of late ones, the backend has all that is committed. A put encodes its KeyValue once,
 * as it is stored, sent and shown to watchers:
 *
 *     put -> slab (bytes) -> log entry -> key record        end() -> revision + 1, commit listener
 *     flush -> backend transaction (bytes by reference) -> committed: the slab may leave the ring
 *     range -> tree or hash -> key record (an older revision: chain in the log) -> slab or backend -> answer
 *
 * The store is deterministic and synchronous but for `flush`; it knows no clock and no request. This file has the writes and
 * the maintenance; the reads are in `readable-store.ts`.
 */
import { assert } from '../stdx/index.js';
import type { Backend, BackendReader, BackendSnapshot, BackendTransaction } from './backend.js';
import type { CommitListener } from './commit-listener.js';
import { Compaction } from './compaction.js';
import { type CompactionHash, CompactionHashes } from './compaction-hashes.js';
import { flushPending } from './flush.js';
import { HashKvRun } from './hash-kv.js';
import { IndexImages } from './index-image/index-images.js';
import type { LeaseChangeListener } from './lease-listener.js';
import { HASHED_PER_DELETE } from './limits.js';
import type { RangeStatus } from './range/range-query.js';
import { ReadableStore } from './readable-store.js';
import { knownView } from './record-lengths.js';
import type { SliceBudget } from './slice-budget.js';
import { StoreState } from './state.js';
import { StoreBuilder } from './store-builder.js';
import { StoreCounters } from './store-counters.js';
import type { StoreOptions } from './store-options.js';
import { type KeyValueVisitor, WriteTxn } from './write-txn.js';

/** `compacted` also for the revision of the last compaction itself, as in etcd. */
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
   * Reads the backend's records into the index and resumes an interrupted compaction. Once, before all else; not
   * needed on an empty backend. `builder` may have an image already.
   * @throws CorruptStoreError if the backend holds something that no store wrote.
   */
  restore(builder = this.builder()): void {
    assert(this.#state.log.end === 0, 'a store is restored before its first write');
    builder.addRest();
    this.#adopt(builder, this.#backend);
  }

  /** {@link restore}, when the content of the backend was replaced. */
  reload(): void {
    const builder = this.builder();
    builder.addRest();
    this.replace(builder);
  }

  /** Begins to build what may take the place of this store's content; the store goes on meanwhile. */
  builder(): StoreBuilder {
    return new StoreBuilder(this.#backend, this.#options);
  }

  /**
   * Takes over what was built, which must be a later state than the present one. The backend holds it already. Not
   * within a write transaction; one that is suspended is forgotten. Checksums that are under way begin again, watchers go on from where they were.
   */
  replace(builder: StoreBuilder): void {
    assert(!this.#state.isTxnOpen || this.isSuspended, 'a store is replaced between transactions');
    const before = this.#state.revision;
    this.#adopt(builder, this.#backend);
    assert(this.#state.revision >= before, 'a store is replaced by a later one');
    this.#commitListener?.onReplaced?.();
  }

  /** All parts hold on to the state, so all are made anew. What is under way elsewhere goes on with the old ones. */
  #adopt(builder: StoreBuilder, meta: BackendReader): void {
    const { state, compaction, images } = builder.finish(meta);
    this.#state = state;
    this.#compaction = compaction;
    this.#images = images;
    this.#hashes = new CompactionHashes(state);
    this.#txn = new WriteTxn(state);
    this.#txn.commitListener = this.#commitListener;
    this.#txn.leaseListener = this.#leaseListener;
    this.readFrom(state);
  }

  /** Reports every revision from now on; to one listener at most. */
  listenToCommits(listener: CommitListener): void {
    assert(this.#commitListener === undefined, 'one listener hears of commits');
    this.#commitListener = listener;
    this.#txn.commitListener = listener;
  }

  /** Reports keys that change their lease, to one listener at most; not those that `restore` and `replace` bring. */
  listenToLeases(listener: LeaseChangeListener): void {
    assert(this.#leaseListener === undefined, 'one listener hears of leases');
    this.#leaseListener = listener;
    this.#txn.leaseListener = listener;
  }

  /** The last compaction whose garbage is removed and committed, −1 if none: what `physical` waits for. */
  get finishedCompactRevision(): number {
    return this.#compaction.finished;
  }

  /** Those of the present content. */
  get images(): IndexImages {
    return this.#images;
  }

  /** Live keys. */
  get keyCount(): number {
    return this.#state.keyCount;
  }

  /** Bytes of all records, keys and values, superseded ones that are not removed yet included. */
  get sizeBytes(): number {
    return this.#state.sizeBytes;
  }

  /** Bytes of memory that the ring holds. */
  get ringBytes(): number {
    return this.#state.ring.bytes;
  }

  /** Opens the one write transaction. */
  begin(): void {
    this.#txn.begin();
  }

  /** The budget of the current slice. Do not keep it: {@link replace} creates a new one. */
  get slice(): SliceBudget {
    return this.#state.slice;
  }

  /** At the end of a slice: lets others read, who see the state before the open transaction if there is one. */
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

  /** `revision + 1` if the open transaction changed something, else `revision`: what its answers' headers show. */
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
   * Deletes the live keys of the interval (range end as in {@link RangeQuery}), ascending; returns how many. `visit` is shown
   * each of them before. At the end of a slice there may be more: see {@link isDeleting}.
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

  /** True if the last {@link deleteRange} has stopped at the end of its slice: {@link deleteMore} goes on with it. */
  get isDeleting(): boolean {
    return this.#txn.isDeleting;
  }

  deleteMore(visit?: KeyValueVisitor): number {
    return this.#txn.deleteMore(visit);
  }

  /** Deletes the live key with that number. */
  deleteKey(keyId: number): void {
    this.counters.deletes++;
    const deleted = this.#txn.deleteKey(keyId);
    assert(deleted === 1, 'the number is that of a live key');
  }

  /** Closes the transaction, notifies the commit listener, returns the store's revision. */
  end(): number {
    return this.#txn.end();
  }

  /** Records and marks that are not handed to the backend yet, deletes of compaction included. */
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
   * Hands all that is pending to the backend as one transaction, with what `extra` adds (the applied index). Several
   * may be outstanding, but for {@link isFlushingInParts}. Not within a write transaction. A rejection is fatal to the member.
   */
  flush(extra: (tx: BackendTransaction) => void): Promise<void> {
    return flushPending(this.#state, this.#compaction, extra);
  }

  /** True while a flush of very many records takes several turns. The next one, and compactions, wait for its end. */
  get isFlushingInParts(): boolean {
    return this.#state.isFlushingInParts;
  }

  /** Makes revisions below `revision` unreadable at once and schedules the removal of what only they needed. */
  compact(revision: number): CompactStatus {
    const state = this.#state;
    assert(!state.isTxnOpen, 'a compaction stands between transactions');
    if (revision <= state.compactedRevision) return 'compacted';
    if (revision > state.revision) return 'future';
    this.#hashes.schedule(revision, state.compactedRevision);
    this.#compaction.schedule(revision);
    return 'ok';
  }

  /**
   * Does a slice of the removal, about `recordsMax` records; its deletes go with the next flush, and some thousands of
   * them must be flushed before it goes on. True while there is more to do.
   */
  compactSome(recordsMax: number): boolean {
    if (this.isSuspended || this.isFlushingInParts) return true;
    assert(!this.#state.isTxnOpen, 'a compaction stands between transactions');
    // First the checksum of what is there, then the removal.
    if (this.#compaction.isBetweenPasses && !this.#hashes.step(recordsMax * HASHED_PER_DELETE)) return true;
    return this.#compaction.step(recordsMax, this.#hashes.passedRevision);
  }

  /**
   * Starts a checksum over the records up to `revision` (0: the newest). `isLasting`: at the revision of one of the last
   * compactions it is the one that was there before it, so that it does not matter which members have compacted.
   */
  hashKv(revision: number, isLasting = false): HashKvRun {
    return new HashKvRun(() => ({ state: this.#state, hashes: this.#hashes }), revision, isLasting);
  }

  /** A view of what the backend has committed, to be written as a file. */
  snapshot(): BackendSnapshot {
    return knownView(this.#state, this.#compaction);
  }

  /** The checksum that a compaction has left behind. */
  compactionHash(revision: number): CompactionHash | undefined {
    return this.#hashes.find(revision);
  }

  /** Throws unless index and log agree and hold their invariants. Takes time: for tests and tools. */
  validate(): void {
    const { isSuspended } = this;
    // Writes of a suspended transaction count as well.
    if (isSuspended) this.#txn.resume();
    this.#state.validate(!this.#compaction.isIdle);
    if (isSuspended) this.#txn.suspend();
  }
}
