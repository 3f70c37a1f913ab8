/**
 * Compaction at revision r removes what only revisions below r need. For each key, the newest entry up to r stays
 * unless it is a tombstone below r (one exactly at r stays, so that a watch from r still shows that delete); all older
 * entries go.
 *
 * Revisions below r are unreadable at once. The work follows in slices of a pass with four phases:
 * 1. mark: from the newest entry up to r backwards; the first entry seen of a key is its newest, all others are dropped.
 * 2. purge: from the oldest chunk forwards, dropped entries leave the log and their backend records are deleted with
 *    the next flush. Forwards, so that after a crash in between a key never shows an old value whose tombstone is gone.
 * 3. forget: keys left without an entry leave the index.
 * 4. evacuate: if that has left the arena sparse, keys move so that its segments can be released.
 *
 * r is written to the backend as scheduled with or before the first delete, as finished with the last one: a restart
 * in between begins the pass again.
 */
import { assert, ByteWriter } from '../../base/stdx/index.ts';
import type { BackendTransaction } from './backend.ts';
import {
  HASHED_BYTES_PER_DELETE,
  LARGE_DELETES_MIN,
  LARGE_RECORD_BYTES,
  PENDING_DELETES_MAX,
  PENDING_DELETES_MIN,
  PENDING_DELETES_PER_PUT,
  SCANS_PER_DELETE,
} from './limits.ts';
import { putRevisionKey, TOMBSTONE_KEY_BYTES } from './records/revision-key.ts';
import type { StoreState } from './state.ts';

export const SCHEDULED_COMPACT_KEY = latin1('scheduledCompactRev');
export const FINISHED_COMPACT_KEY = latin1('finishedCompactRev');

function latin1(text: string): Uint8Array {
  return Uint8Array.from(text, (c) => c.charCodeAt(0));
}

type Phase = 'idle' | 'mark' | 'purge' | 'forget' | 'evacuate';

export class Compaction {
  readonly #state: StoreState;
  #phase: Phase = 'idle';
  /** The revision of the current pass, and the sequence number after its last entry up to that revision. */
  #target = -1;
  #limit = 0;
  #cursor = 0;
  /** A bit for each key id whose newest entry up to the target has been seen. */
  #seen = new Uint32Array(0);
  /** A bit for each key id whose newest entry up to the target was a tombstone that is dropped. */
  #forgettable = new Uint32Array(0);
  /** The size of the arena before the current round of the evacuation. */
  #arenaBytes = 0;
  /** Revision keys to delete, in slots of 18 bytes, and the length of each. */
  #deletes = new ByteWriter(TOMBSTONE_KEY_BYTES);
  readonly #deleteLengths = new Uint8Array(PENDING_DELETES_MAX);
  readonly #deleteValueBytes = new Uint32Array(PENDING_DELETES_MAX);
  #deleteCount = 0;
  #deleteBytes = 0;
  #isBlocked = false;
  #isScheduleDirty = false;
  /** The last pass that is complete in memory. It is persisted with the next flush. */
  #passed = -1;
  #isPassedDirty = false;
  /** The last pass whose deletes are committed. */
  finished = -1;

  constructor(state: StoreState) {
    this.#state = state;
  }

  /** Deletes and marks that wait for a flush. */
  get pendingCount(): number {
    return this.#deleteCount + (this.#isScheduleDirty ? 1 : 0) + (this.#isPassedDirty ? 1 : 0);
  }

  /** True if the pass is blocked until the next flush, or soon will be. */
  get needsFlush(): boolean {
    return this.#isBlocked || this.#deleteCount > this.#deletesPerFlush() / 2;
  }

  #deletesPerFlush(): number {
    const areLarge = this.#deleteBytes > this.#deleteCount * LARGE_RECORD_BYTES;
    return areLarge ? LARGE_DELETES_MIN : PENDING_DELETES_MIN;
  }

  get isIdle(): boolean {
    return this.#phase === 'idle' && this.#target === this.#state.compactedRevision;
  }

  schedule(revision: number): void {
    assert(revision > this.#state.compactedRevision, 'compactions ascend');
    this.#state.compactedRevision = revision;
    this.#isScheduleDirty = true;
  }

  /** Resumes from the compaction marks in the backend after a restart. */
  resume(scheduled: number, finished: number): void {
    assert(finished <= scheduled, 'a finished compaction was scheduled');
    this.#state.compactedRevision = scheduled;
    this.#target = finished;
    this.#passed = finished;
    this.finished = finished;
  }

  /** True if no pass is in progress, so the next {@link step} may begin one. */
  get isBetweenPasses(): boolean {
    return this.#phase === 'idle';
  }

  /** Processes about `recordsMax` records and returns true while work remains. A new pass goes up to `target`. */
  step(recordsMax: number, target: number): boolean {
    if (this.isIdle) return false;
    if (this.isBetweenPasses) this.#start(target);
    for (let budget = recordsMax * SCANS_PER_DELETE; budget > 0 && !this.isBetweenPasses;) {
      const scans = this.#advance(budget);
      if (scans === 0) break;
      budget -= scans;
      this.#state.counters.compactionWork += scans / SCANS_PER_DELETE;
    }
    return !this.isIdle;
  }

  /** Returns the work in scanned entries, or 0 if a flush must come first. */
  #advance(budget: number): number {
    if (this.#phase === 'mark') return this.#mark(budget);
    if (this.#phase === 'purge') return this.#purgeChunk();
    return this.#phase === 'forget' ? this.#forget(budget) : this.#evacuate(budget);
  }

  /** Adds the deletes and marks to a transaction. Returns a callback to run once it has committed. */
  flush(tx: BackendTransaction): () => void {
    for (let i = 0; i < this.#deleteCount; i++) {
      const at = i * TOMBSTONE_KEY_BYTES;
      const key = this.#deletes.buf.subarray(at, at + this.#deleteLengths[i]!);
      tx.delete('key', key, this.#deleteValueBytes[i]!);
    }
    if (this.#deleteCount > 0) this.#deletes = new ByteWriter(TOMBSTONE_KEY_BYTES);
    this.#deleteCount = 0;
    this.#deleteBytes = 0;
    this.#isBlocked = false;
    if (this.#isScheduleDirty) {
      tx.put('meta', SCHEDULED_COMPACT_KEY, revisionValue(this.#state.compactedRevision));
      this.#isScheduleDirty = false;
    }
    if (this.#isPassedDirty) {
      tx.put('meta', FINISHED_COMPACT_KEY, revisionValue(this.#passed));
      this.#isPassedDirty = false;
    }
    const passed = this.#passed;
    return () => {
      if (passed > this.finished) this.finished = passed;
    };
  }

  #start(target: number): void {
    const { log, index } = this.#state;
    assert(
      target > this.#target && target <= this.#state.compactedRevision,
      'a pass is for a later compaction',
    );
    this.#target = target;
    this.#limit = log.firstFrom(target + 1);
    this.#cursor = this.#limit - 1;
    this.#seen = new Uint32Array((index.table.idBound + 31) >>> 5);
    this.#forgettable = new Uint32Array(this.#seen.length);
    this.#phase = 'mark';
  }

  #mark(budget: number): number {
    const log = this.#state.log;
    const seen = this.#seen;
    let work = 0;
    let seq = this.#cursor;
    for (; work < budget; work++, seq--) {
      seq = seq < 0 ? -1 : log.seekBack(seq);
      if (seq < 0) break;
      const id = log.id;
      const bit = 1 << (id & 31);
      const isNewest = (seen[id >>> 5]! & bit) === 0;
      seen[id >>> 5]! |= bit;
      // A pass that superseded another finds entries that are already dropped.
      if (log.isDropped) continue;
      if (!isNewest) {
        log.drop(seq);
      } else if (log.isDelete && log.main < this.#target) {
        log.drop(seq);
        this.#forgettable[id >>> 5]! |= bit;
      }
    }
    this.#cursor = seq;
    if (seq < 0) {
      this.#phase = 'purge';
      this.#cursor = 0;
      this.#seen = new Uint32Array(0);
    }
    return work + 1;
  }

  /** Purges the next chunk that has dropped entries. Returns 0 if a flush must come first. */
  #purgeChunk(): number {
    const state = this.#state;
    const log = state.log;
    const first = log.seekFrom(this.#cursor);
    if (first >= this.#limit) {
      this.#phase = 'forget';
      this.#cursor = 0;
      return 1;
    }
    const dropped = log.droppedInChunk(first);
    const end = Math.min(log.chunkEnd(first), log.end);
    if (dropped > 0) {
      if (end > state.capturedSeq) return 0;
      const allowed = this.#deletesPerFlush() + PENDING_DELETES_PER_PUT * state.pendingRecords;
      this.#isBlocked = this.#deleteCount + dropped > Math.min(allowed, PENDING_DELETES_MAX);
      if (this.#isBlocked) return 0;
      this.#deletes.reserve(dropped * TOMBSTONE_KEY_BYTES);
      for (let seq = first; seq < end; seq = log.seekFrom(seq + 1)) {
        if (log.isDropped) this.#discard(seq);
      }
      log.purge(first);
    }
    this.#cursor = end;
    return 1 + dropped * SCANS_PER_DELETE;
  }

  /** Accounts for the removal of the current entry. A record that never reached the backend needs no delete. */
  #discard(seq: number): void {
    const state = this.#state;
    const log = state.log;
    const bytes = state.recordBytes();
    state.countRecord(bytes, -1);
    state.counters.compactedRecords++;
    if (seq >= state.flushedSeq) {
      state.pendingRecords--;
      state.pendingBytes -= bytes;
      return;
    }
    const at = this.#deleteCount * TOMBSTONE_KEY_BYTES;
    const end = putRevisionKey(this.#deletes.buf, at, log.main, log.sub, log.isDelete);
    this.#deletes.len += TOMBSTONE_KEY_BYTES;
    this.#deleteValueBytes[this.#deleteCount] = log.isDelete ? 0 : log.kvLength;
    this.#deleteBytes += bytes;
    const valueBytes = log.isDelete ? 0 : log.kvLength - state.index.table.keyLength(log.id);
    state.counters.compactionWork += valueBytes / HASHED_BYTES_PER_DELETE;
    this.#deleteLengths[this.#deleteCount++] = end - at;
  }

  #forget(budget: number): number {
    const { index, log } = this.#state;
    const { table } = index;
    let work = 1;
    const forgettable = this.#forgettable;
    while (this.#cursor < forgettable.length && work < budget) {
      const bits = forgettable[this.#cursor]!;
      if (bits === 0) {
        this.#cursor++;
        work += 1 / SCANS_PER_DELETE;
        continue;
      }
      const id = this.#cursor * 32 + 31 - Math.clz32(bits & -bits);
      forgettable[this.#cursor] = bits & (bits - 1);
      work += SCANS_PER_DELETE;
      if (table.address(id) === 0 || table.version(id) > 0) continue;
      if (log.seek(table.seq(id))) continue;
      index.remove(id);
    }
    if (this.#cursor === forgettable.length) {
      this.#forgettable = new Uint32Array(0);
      this.#evacuateOrEnd();
    }
    return work;
  }

  #evacuate(budget: number): number {
    const { index } = this.#state;
    let work = 1;
    // Keys that are added meanwhile get blocks in other segments.
    for (; this.#cursor < index.table.idBound && work < budget; this.#cursor++) {
      work += index.evacuate(this.#cursor) ? SCANS_PER_DELETE : 1;
    }
    if (this.#cursor === index.table.idBound) this.#evacuateOrEnd();
    return work;
  }

  #evacuateOrEnd(): void {
    this.#cursor = 0;
    const { arena } = this.#state.index;
    // Very long keys leave gaps wherever they are moved, so a round that has freed nothing is the last.
    const isFutile = this.#phase === 'evacuate' && arena.bytes >= this.#arenaBytes;
    this.#arenaBytes = arena.bytes;
    this.#phase = !isFutile && arena.beginEvacuation() ? 'evacuate' : 'idle';
    if (this.#phase === 'evacuate') return;
    this.#passed = this.#target;
    this.#isPassedDirty = true;
  }
}

/** Encodes a revision as etcd's meta table holds it: like a record key with sub revision 0. */
export function revisionValue(main: number): Uint8Array {
  const out = new Uint8Array(17);
  putRevisionKey(out, 0, main, 0, false);
  return out;
}
