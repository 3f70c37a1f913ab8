import { assert } from '../../base/stdx/index.ts';
import type { Backend } from './backend.ts';
import { KeyIndex } from './key-index/key-index.ts';
import {
  HALF_PAGE_RECORD_BYTES,
  RING_BYTES_DEFAULT,
  RING_BYTES_MIN,
  RING_BYTES_PER_LIVE_BYTE,
  SLICE_KEYS,
  SORTING_BYTES_PER_KEY,
} from './limits.ts';
import type { Loads } from './loads.ts';
import { keyFieldBytes } from './records/key-value.ts';
import { NARROW_ENTRY_BYTES } from './records/log-chunk.ts';
import { RecordSource } from './records/record-source.ts';
import { REVISION_KEY_BYTES, TOMBSTONE_KEY_BYTES } from './records/revision-key.ts';
import { RevisionLog } from './records/revision-log.ts';
import { SlabRing } from './records/slab-ring.ts';
import { SliceBudget } from './slice-budget.ts';
import { StoreCounters } from './store-counters.ts';
import type { StoreOptions } from './store-options.ts';

/**
 * The state that a store's parts share.
 *
 * Invariants: `committedSeq <= flushedSeq <= log.end`; the backend's table `key`, once all outstanding transactions
 * are committed, holds exactly the log's entries below `flushedSeq` plus the pending deletes; every put at or above
 * `committedSeq` is in the ring; a key is in the index if and only if the log has an entry of it (or compaction is about to forget it).
 */
export class StoreState {
  readonly backend: Backend;
  readonly index: KeyIndex;
  readonly log = new RevisionLog();
  readonly ring: SlabRing;
  readonly source: RecordSource;
  readonly counters: StoreCounters;
  readonly unimagedRecordsMax: number | undefined;

  revision = 1;
  compactedRevision = -1;
  keyCount = 0;
  sizeBytes = 0;
  /** The part of {@link sizeBytes} that no compaction frees: the newest record of each live key. */
  liveBytes = 0;
  /** The number of records whose length is in {@link HALF_PAGE_RECORD_BYTES}. */
  halfPageRecords = 0;

  isTxnOpen = false;
  /** True while the open transaction is paused between slices. Readers then see the state before it. */
  isTxnSuspended = false;
  readonly slice: SliceBudget;
  /** The number of changes in the open transaction, which is the next sub revision. */
  changes = 0;

  /** Entries below this were passed to the backend. Those below `committedSeq` are durable there. */
  flushedSeq = 0;
  committedSeq = 0;
  /** Entries from here to `flushedSeq` are in a captured flush that has not been written yet. None may be purged. */
  capturedSeq = Number.POSITIVE_INFINITY;
  /** True while entries below `flushedSeq` are being flushed over several event-loop iterations. None may be purged. */
  isFlushingInParts = false;
  /** Entries from `flushedSeq` on. */
  pendingRecords = 0;
  pendingBytes = 0;

  readonly #ringBytesMax: number;
  readonly #ringBytesNow: StoreOptions['ringBytesNow'];

  constructor(backend: Backend, options: StoreOptions) {
    this.backend = backend;
    this.index = new KeyIndex(options.hashSeed ?? 0);
    this.#ringBytesMax = options.ringBytes ?? RING_BYTES_DEFAULT;
    this.#ringBytesNow = options.ringBytesNow;
    this.ring = new SlabRing(this.#ringBytesMax, backend.disk);
    this.source = new RecordSource(this.ring, backend);
    this.counters = options.counters ?? new StoreCounters();
    this.unimagedRecordsMax = options.unimagedRecordsMax;
    this.slice = new SliceBudget(options.sliceKeys ?? SLICE_KEYS);
  }

  /**
   * True if a reader at `revision` should see the newest entry of each key. Revision 0 selects the newest state, where
   * only a transaction itself sees its changes.
   */
  isNewest(revision: number): boolean {
    if (this.changes === 0) return revision === 0 || revision === this.revision;
    return revision === 0 && !this.isTxnSuspended;
  }

  /** Releases committed records while the ring is larger than is worthwhile. */
  releaseSlabs(): void {
    // This estimate assumes that live records have the average size.
    const liveBytes = (this.sizeBytes / Math.max(1, this.log.entries)) * this.keyCount;
    const worthwhile = Math.max(RING_BYTES_MIN, liveBytes * RING_BYTES_PER_LIVE_BYTE);
    this.ring.bytesMax = Math.min(this.#ringBytesMax, worthwhile, this.#ringBytesNow?.() ?? worthwhile);
    this.ring.release(this.committedSeq);
    this.log.narrowBelow(this.ring.firstSlab);
  }

  /** The memory of the index and the log, and what it takes to delete all keys and to start with the result. */
  get neededBytes(): number {
    const { index, log } = this;
    return (
      index.bytes + log.bytes + this.keyCount * NARROW_ENTRY_BYTES + index.table.count * SORTING_BYTES_PER_KEY
    );
  }

  /** An estimate of the memory of the keys that were deleted at the compacted revision. Only the next compaction frees it. */
  get lingeringBytes(): number {
    const { index, log, compactedRevision } = this;
    const changes = log.firstFrom(compactedRevision + 1) - log.firstFrom(compactedRevision);
    const keys = Math.min(changes, index.table.count - this.keyCount);
    return keys > 0 ? (keys * index.bytes) / index.table.count : 0;
  }

  /** Counts a record of this length, with its revision key, in (1) or out (−1). */
  countRecord(bytes: number, sign: 1 | -1): void {
    this.sizeBytes += sign * bytes;
    if (bytes >= HALF_PAGE_RECORD_BYTES.min && bytes <= HALF_PAGE_RECORD_BYTES.max)
      this.halfPageRecords += sign;
  }

  /** Bytes of key and value that the current entry of the log takes in the backend. */
  recordBytes(): number {
    const log = this.log;
    if (log.isDelete) return TOMBSTONE_KEY_BYTES + keyFieldBytes(this.index.table.keyLength(log.id));
    return REVISION_KEY_BYTES + log.kvLength;
  }

  /** Returns the sequence number of the put that is visible for `id` at `revision`, or −1. Moves the log's cursor. */
  seqAt(id: number, revision: number): number {
    const table = this.index.table;
    const newest = table.seq(id);
    if (table.modRevision(id) <= revision) return table.version(id) > 0 ? newest : -1;
    const found = this.log.seek(newest);
    assert(found, 'the newest entry of a key is in the log');
    return this.#seqBefore(revision);
  }

  /** {@link seqAt}, beginning at `seq`, an entry of the key above `revision`. */
  seqAtFrom(seq: number, revision: number): number {
    const found = this.log.seek(seq);
    assert(found, 'the entry to begin at is in the log');
    return this.#seqBefore(revision);
  }

  /** Adds the put with this sequence number to `loads`, unless the ring has it. Moves the log's cursor. */
  load(seq: number, loads: Loads): void {
    const { log } = this;
    log.seek(seq);
    if (this.#staysInRing(seq, log.slab, loads)) loads.pass();
    else loads.add(this.#touch, log.kvLength);
  }

  /** Like {@link load}, for the newest put of a live key, which may be in the ring for a second time. */
  loadNewest(id: number, loads: Loads): void {
    const { table } = this.index;
    if (this.#staysInRing(table.seq(id), table.slab(id), loads)) loads.pass();
    else this.load(table.seq(id), loads);
  }

  #staysInRing(seq: number, slab: number, { isEarly }: Loads): boolean {
    return this.ring.has(slab) && !(isEarly && seq < this.committedSeq && this.ring.isNextToGo(slab));
  }

  readonly #touch = (): void => this.source.touch(this.log.kvLength, this.log.main, this.log.sub);

  /** True if any key with an id in `[from, to)` is live at `revision`. */
  hasLiveAmong(from: number, to: number, revision: number): boolean {
    const { table } = this.index;
    for (let id = from; id < to; id++) {
      if (table.address(id) !== 0 && this.seqAt(id, revision) >= 0) return true;
    }
    return false;
  }

  #seqBefore(revision: number): number {
    const log = this.log;
    for (;;) {
      const previous = log.previous;
      if (previous < 0 || !log.seek(previous)) return -1;
      if (log.main <= revision) return log.isDelete ? -1 : previous;
    }
  }

  /** With `isCompacting`, keys whose last entry was purged may still be in the index. */
  validate(isCompacting: boolean): void {
    const { index, log } = this;
    const { table } = index;
    const keys = index.tree.validate();
    let used = 0;
    let live = 0;
    let liveBytes = 0;
    for (let id = 0; id < table.idBound; id++) {
      if (table.address(id) === 0) continue;
      used++;
      if (table.version(id) > 0) {
        live++;
        liveBytes += REVISION_KEY_BYTES + table.kvLength(id);
      }
      if (!log.seek(table.seq(id))) {
        assert(isCompacting && table.version(id) === 0, 'a key in the index has an entry in the log');
        continue;
      }
      assert(log.id === id && log.main === table.modRevision(id), 'a key record shows its newest entry');
      assert(log.isDelete === (table.version(id) === 0), 'a dead key ends in a tombstone');
    }
    assert(keys === used, 'tree and table hold the same keys');
    assert(live === this.keyCount && liveBytes === this.liveBytes, 'live keys are counted');
    let entries = 0;
    let bytes = 0;
    for (let seq = log.seekFrom(0); seq < log.end; seq = log.seekFrom(seq + 1)) {
      entries++;
      bytes += this.recordBytes();
      assert(
        seq < this.committedSeq || log.isDelete || this.ring.has(log.slab),
        'an uncommitted put is in the ring',
      );
    }
    assert(entries === log.entries, 'the log counts its entries');
    assert(bytes === this.sizeBytes, 'the size is the sum of the records');
  }
}
