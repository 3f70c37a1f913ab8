/**
 * Decides when the backend commits: after a number of changes or bytes, when a compaction waits, or a fixed time after
 * the first change. The write-ahead log makes requests durable. A backend commit only limits how much of the log a
 * restart replays, and releases segments. It costs as much CPU time as two requests, so a lasting trickle of changes is
 * committed less often (decision 12).
 *
 * The state may be ahead of the log, and the backend must never be. So a commit is captured, and written once the log has its
 * last entry (decision 23).
 */

import type { Clock, Timer } from '../../../base/platform/index.ts';
import { assert } from '../../../base/stdx/index.ts';
import type { CapturedFlush } from '../../../store/mvcc/index.ts';
import type { StateMachine } from '../../../store/state-machine/index.ts';
import type { SnapshotMarker } from '../../../store/storage/index.ts';
import {
  BACKEND_BACKLOG_BYTES_MAX,
  BACKEND_COMMITS_MAX,
  BACKEND_PENDING_BYTES,
  ENTRY_OVERHEAD_BYTES,
  POSTPONED_BACKLOG_SHARE,
  POSTPONED_BYTES_MIN,
  POSTPONED_STORE_SHARE,
  SMALL_COMMIT_BYTES,
  SMALL_COMMIT_CHANGES,
  SMALL_COMMITS_IN_A_ROW,
} from '../limits.ts';
import { MemberCounters } from '../member-counters.ts';

export interface FlushOptions {
  readonly batchLimit: number;
  readonly batchMs: number;
  /** The average time between small commits. Without it, no commit is postponed. */
  readonly trickleMs?: number | undefined;
  /** Lowers {@link BACKEND_BACKLOG_BYTES_MAX}. */
  readonly backlogBytesMax?: number | undefined;
  /** Returns the index up to which the log is durable. */
  readonly loggedIndex: () => number;
}

interface Commit {
  readonly marker: SnapshotMarker;
  readonly flush: CapturedFlush;
  /** The bytes of its records, and of the entries that made them. */
  readonly bytes: number;
  readonly entryBytes: number;
}

export class BackendFlusher {
  readonly #machine: StateMachine;
  readonly #clock: Clock;
  readonly #options: FlushOptions;
  readonly #onDurable: (marker: SnapshotMarker) => void;
  readonly #onFailure: (error: Error) => void;
  #timer: Timer | undefined;
  /** True if the timer waits for longer than `batchMs`. */
  #isTrickle = false;
  /** Each small commit moves this on by `trickleMs`. The next one waits while it is far ahead of the clock. */
  #paidUntil = Number.NEGATIVE_INFINITY;
  /** True if a commit was due, but could not begin. It is not postponed. */
  #isWanted = false;
  /** The commit that waits for the log, and then for the stored records that it reads. */
  #captured: Commit | undefined;
  #isLoading = false;
  /** The commits that the backend is writing. */
  #outstanding = 0;
  /** The bytes of all these commits. */
  #outstandingBytes = 0;
  #outstandingEntryBytes = 0;
  /** The bytes of the entries that were applied since the last capture. The log keeps them in memory until their commit. */
  #entryBytes = 0;
  /** When the oldest commit in progress began, or when the backend last finished a commit or a part of one. */
  #busySince = 0;
  /** The applied index in the latest transaction. */
  #handedIndex: number;
  #stopped = false;
  #failed = false;
  readonly #counters: MemberCounters;
  /** Incremented whenever the backend's content is replaced. */
  #epoch = 0;
  #onSettled: (() => void) | undefined;

  constructor(
    machine: StateMachine,
    clock: Clock,
    options: FlushOptions,
    onDurable: (marker: SnapshotMarker) => void,
    onFailure: (error: Error) => void,
    counters: MemberCounters = new MemberCounters(),
  ) {
    this.#counters = counters;
    this.#machine = machine;
    this.#clock = clock;
    this.#options = options;
    this.#onDurable = onDurable;
    this.#onFailure = onFailure;
    this.#handedIndex = machine.appliedIndex;
  }

  /** True if the backend lags so far that proposals should wait. */
  get isBehind(): boolean {
    return this.backlogShare > 1;
  }

  /** The changes that are not durable in the backend, as a share of their limit. */
  get backlogShare(): number {
    return this.undurableBytes / this.#backlogBytesMax;
  }

  /** The size of what is applied but not durable in the backend, as records or as entries, whichever is larger. */
  get undurableBytes(): number {
    const unloggedCount = Math.max(0, this.#machine.appliedIndex - this.#options.loggedIndex());
    const entryBytes = this.#outstandingEntryBytes + this.#entryBytes + unloggedCount * ENTRY_OVERHEAD_BYTES;
    return Math.max(this.backlogBytes, entryBytes);
  }

  /** The records that the backend still has to store. */
  get backlogBytes(): number {
    return this.#outstandingBytes + this.#machine.store.pendingBytes;
  }

  /** Returns how long commits or loads have been in progress without one ending, or 0 if there is none. */
  stalledMs(now: number): number {
    return Math.max(this.#machine.store.loadingMs, this.#outstanding > 0 ? now - this.#busySince : 0);
  }

  get isTrickle(): boolean {
    return this.#isTrickle;
  }

  /** Called after entries of this size were applied, or a compaction slice has run. */
  noteChanges(entryBytes = 0): void {
    this.#entryBytes += entryBytes;
    const store = this.#machine.store;
    const bytesMax = Math.min(BACKEND_PENDING_BYTES, this.#backlogBytesMax);
    const isFull = store.pendingCount >= this.#options.batchLimit || this.#pendingBytes >= bytesMax;
    // Behind another commit, that of a compaction would only wait, and make the next one wait twice as long.
    const isNeeded = store.needsFlush && this.#outstanding === 0;
    if (isFull || isNeeded || (this.#isTrickle && this.#isWanted)) return this.flush();
    if (this.#stopped || !this.#isDirty()) return;
    if (this.#timer === undefined || (this.#isTrickle && !this.#isSmall())) this.#arm();
  }

  /** Commits now if the changes would otherwise wait for longer than the batch interval. */
  hurry(): void {
    if (this.#isTrickle) this.flush();
  }

  #isSmall(): boolean {
    const { pendingCount, sizeBytes } = this.#machine.store;
    const bytesMax = Math.min(
      SMALL_COMMIT_BYTES,
      this.#backlogBytesMax * POSTPONED_BACKLOG_SHARE,
      Math.max(POSTPONED_BYTES_MIN, sizeBytes * POSTPONED_STORE_SHARE),
    );
    return !this.#isWanted && pendingCount < SMALL_COMMIT_CHANGES && this.#pendingBytes < bytesMax;
  }

  get #pendingBytes(): number {
    return Math.max(this.#machine.store.pendingBytes, this.#entryBytes);
  }

  get #backlogBytesMax(): number {
    return Math.min(BACKEND_BACKLOG_BYTES_MAX, this.#options.backlogBytesMax ?? Infinity);
  }

  #arm(): void {
    const { batchMs, trickleMs = 0 } = this.#options;
    const now = this.#clock.now();
    const smallMs = this.#paidUntil - SMALL_COMMITS_IN_A_ROW * trickleMs - now;
    // The same write ends the trickle of every member. Their clocks differ, so a majority rarely commits at once.
    const largeMs = this.#isTrickle ? batchMs - (now % batchMs) : batchMs;
    this.#isTrickle = smallMs > batchMs && this.#isSmall();
    this.#timer?.cancel();
    this.#timer = this.#clock.setTimer(this.#isTrickle ? smallMs : largeMs, () => {
      this.#timer = undefined;
      if (this.#isSmall()) this.#paidUntil = Math.max(this.#paidUntil, this.#clock.now()) + trickleMs;
      this.flush();
    });
  }

  /**
   * A snapshot has replaced the backend's content and needs no commit. Commits in progress belong to the old content.
   */
  noteReplaced(): void {
    this.#epoch++;
    if (this.#captured !== undefined) this.#release(this.#captured);
    this.#captured = undefined;
    this.#entryBytes = 0;
    this.#handedIndex = this.#machine.appliedIndex;
    this.noteChanges();
  }

  /** Writes the captured commit if the log now has its last entry. */
  noteLogged(): void {
    const commit = this.#captured;
    if (commit === undefined || this.#failed || commit.marker.index > this.#options.loggedIndex()) return;
    if (!this.#stopped && (this.#isLoading || this.#waitsForRecords(commit))) return;
    this.#captured = undefined;
    void this.#write(commit);
  }

  #waitsForRecords({ flush }: Commit): boolean {
    try {
      const loading = flush.load();
      if (loading === undefined) return false;
      this.#isLoading = true;
      void loading.then(() => {
        this.#isLoading = false;
        if (!this.#stopped) this.noteLogged();
      });
    } catch (error) {
      this.#fail(error as Error);
    }
    return true;
  }

  /**
   * Commits the remaining changes if the log has them, and waits for all commits. Nothing is committed or reported
   * afterwards.
   */
  async stop(): Promise<void> {
    this.#halt();
    if (this.#isLoading) this.noteLogged();
    if (this.#machine.store.isFlushingInParts) await this.#settled();
    if (this.#failed) return;
    // An entry that was abandoned for a snapshot stays partly applied. It is still in the log.
    if (this.#captured === undefined && this.#isDirty() && !this.#machine.isBusy) this.#capture();
    await this.#settled();
  }

  /** Resolves when no commit is in progress. */
  #settled(): Promise<void> {
    if (this.#outstanding === 0 || this.#failed) return Promise.resolve();
    return new Promise((resolve) => {
      this.#onSettled = resolve;
    });
  }

  /** Stops all commits, because the state may be inconsistent. */
  abandon(): void {
    this.#halt();
    this.#failed = true;
    this.#onSettled?.();
  }

  #halt(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#stopped = true;
  }

  #isDirty(): boolean {
    return this.#machine.store.pendingCount > 0 || this.#machine.appliedIndex > this.#handedIndex;
  }

  /** Commits the applied changes. If it cannot yet, a later call of {@link noteChanges} retries. */
  flush(): void {
    this.#isWanted = this.#isDirty();
    // A partly applied entry must not be committed. The flusher is called again when the entry completes.
    if (this.#stopped || this.#machine.isBusy || this.#machine.store.isFlushingInParts) return;
    if (this.#captured !== undefined || this.#outstanding >= BACKEND_COMMITS_MAX || !this.#isWanted) return;
    this.#isWanted = false;
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#isTrickle = false;
    this.#capture();
  }

  #capture(): void {
    const { appliedIndex: index, appliedTerm: term, confState, store } = this.#machine;
    assert(!this.#machine.isBusy, 'the backend commits whole entries');
    assert(!this.#failed, 'nothing is committed after a failure');
    assert(index >= this.#handedIndex, 'the applied index in the backend never moves back');
    const sizes = { bytes: store.pendingBytes, entryBytes: this.#entryBytes };
    this.#handedIndex = index;
    this.#outstandingBytes += sizes.bytes;
    this.#outstandingEntryBytes += sizes.entryBytes;
    this.#entryBytes = 0;
    try {
      const flush = store.captureFlush((tx) => this.#machine.persist(tx));
      this.#captured = { marker: { index, term, confState }, flush, ...sizes };
    } catch (error) {
      return this.#fail(error as Error);
    }
    this.noteLogged();
  }

  async #write(commit: Commit): Promise<void> {
    const epoch = this.#epoch;
    const began = this.#clock.now();
    if (this.#outstanding++ === 0) this.#busySince = began;
    let failure: Error | undefined;
    try {
      await commit.flush.write(this.#noteProgress);
    } catch (error) {
      failure = error as Error;
    }
    this.#outstanding--;
    this.#release(commit);
    this.#noteProgress();
    if (this.#failed) return;
    // A transaction for a content that has been replaced may fail without harm.
    if (failure !== undefined && epoch === this.#epoch) return this.#fail(failure);
    if (failure === undefined) this.#report(commit, began);
    if (this.#stopped && this.#outstanding === 0) this.#onSettled?.();
  }

  #report({ marker }: Commit, began: number): void {
    this.#counters.commitSeconds.observe((this.#busySince - began) / 1000);
    try {
      this.#onDurable(marker);
    } catch (error) {
      return this.#fail(error as Error);
    }
    this.noteChanges();
  }

  readonly #noteProgress = (): void => {
    this.#busySince = this.#clock.now();
  };

  #release({ bytes, entryBytes }: Commit): void {
    this.#outstandingBytes -= bytes;
    this.#outstandingEntryBytes -= entryBytes;
    assert(this.#outstanding >= 0 && this.#outstandingBytes >= 0, 'a commit completes once');
  }

  #fail(error: Error): void {
    if (this.#failed) return;
    this.abandon();
    this.#onFailure(error);
  }
}
