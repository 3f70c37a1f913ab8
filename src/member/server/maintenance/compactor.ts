/**
 * Removes compacted records in slices of `compaction-batch-limit` records. It is paced like other background work, but does not
 * pause while it owes work that the applied writes have earned it (decision 2). If `compaction-sleep-interval` states the pause,
 * nothing else affects the speed.
 */

import type { Clock, Timer } from '../../../base/platform/index.ts';
import { Reason, type Refusal } from '../../../rpc/wire/index.ts';
import type { Store } from '../../../store/mvcc/index.ts';
import {
  COMPACTION_HOLD_MS_MAX,
  COMPACTION_OWED_BATCHES_MAX,
  COMPACTION_READING_PAUSE_SHARE,
  COMPACTION_SLICES_MAX,
  RECORDS_SLICE_MS,
} from '../limits.ts';
import { MemberCounters } from '../member-counters.ts';
import type { Pace } from './pacing.ts';
import { workForSlice } from './time-slice.ts';

export interface CompactorOptions {
  readonly compactionBatchLimit: number;
  readonly compactionSleepMs: number | undefined;
  /** True while nothing may be removed. */
  readonly isHeld?: () => boolean;
}

/** Is notified when a compaction is applied, and again when its records are gone from the backend. */
export interface CompactionListener {
  onBegan(revision: number): void;
  onFinished(revision: number, tookMs: number): void;
}

/** No timer of Node.js is shorter. A simulated clock must move on too while the compaction waits for a commit. */
const PAUSE_MS_MIN = 1;

const NO_LISTENER: CompactionListener = { onBegan: () => {}, onFinished: () => {} };

/** Called with undefined once the removal is durable, or with an error if its outcome is unknown. */
export type CompactionContinuation = (refusal: Refusal | undefined) => void;

export class Compactor {
  readonly #store: Store;
  readonly #clock: Clock;
  readonly #options: CompactorOptions;
  readonly #pace: Pace;
  readonly #onChanges: () => void;
  #timer: Timer | undefined;
  #seenRevision: number;
  #working: boolean;
  #waiting: { readonly revision: number; readonly done: CompactionContinuation }[] = [];
  #stopped = false;
  readonly #counters: MemberCounters;
  readonly #listener: CompactionListener;
  /** The last revision reported to the listener, and how long its removal took. */
  #reportedRevision: number;
  #tookMs = 0;
  /** When the current removal began, or undefined if there is none. */
  #beganAt: number | undefined;
  /** The offset subtracted from the backlog. It is negative after work that no write had paid for. */
  #waivedWork = 0;
  #heldSince: number | undefined;
  #isCatchingUp = false;
  /** True while a record that the hash needs is being loaded. */
  #isLoading = false;

  constructor(
    store: Store,
    clock: Clock,
    options: CompactorOptions,
    pace: Pace,
    onChanges: () => void,
    counters: MemberCounters = new MemberCounters(),
    listener: CompactionListener = NO_LISTENER,
  ) {
    this.#listener = listener;
    this.#reportedRevision = store.finishedCompactRevision;
    this.#counters = counters;
    this.#store = store;
    this.#clock = clock;
    this.#options = options;
    this.#pace = pace;
    this.#onChanges = onChanges;
    this.#seenRevision = -2;
    this.#working = true;
    this.#setOwed(0);
  }

  /** Called after entries were applied, because one of them may be a compaction, and writes earn it work. */
  noteChanges(): void {
    const { compactedRevision } = this.#store;
    if (compactedRevision !== this.#seenRevision) {
      this.#seenRevision = compactedRevision;
      if (compactedRevision > this.#reportedRevision) this.#listener.onBegan(compactedRevision);
      this.#begin();
    }
    this.#catchUpSoon();
  }

  get isWorking(): boolean {
    return this.#working;
  }

  /** True if the writes have outrun the compaction. */
  get isBehind(): boolean {
    return this.#owedBatches > COMPACTION_OWED_BATCHES_MAX;
  }

  /** Returns whether a leader's waiting proposals must wait longer. It asks again after each slice. */
  holdsProposals(): boolean {
    if (!this.isBehind) return false;
    const now = this.#clock.now();
    this.#heldSince ??= now;
    if (now - this.#heldSince < COMPACTION_HOLD_MS_MAX) return true;
    // Later writes do not pay for these, or for what the member came to owe as a follower.
    this.#setOwed(COMPACTION_OWED_BATCHES_MAX / 2);
    return false;
  }

  /** A snapshot has replaced the store's content, including its compaction state. */
  noteReplaced(): void {
    this.#seenRevision = this.#store.compactedRevision;
    this.#reportedRevision = this.#store.finishedCompactRevision;
    this.#begin();
    this.noteCommitted();
  }

  whenFinished(revision: number, done: CompactionContinuation): void {
    if (this.#stopped) {
      done(Reason.STOPPED);
      return;
    }
    this.#waiting.push({ revision, done });
    this.noteCommitted();
  }

  /** The backend has committed: removals may be durable now. */
  noteCommitted(): void {
    this.#catchUpSoon();
    const finished = this.#store.finishedCompactRevision;
    if (finished > this.#reportedRevision) {
      this.#reportedRevision = finished;
      this.#listener.onFinished(finished, this.#tookMs);
    }
    if (this.#waiting.length === 0) return;
    const due = this.#waiting.filter((waiting) => waiting.revision <= finished);
    this.#waiting = this.#waiting.filter((waiting) => waiting.revision > finished);
    for (const { done } of due) done(undefined);
  }

  stop(): void {
    this.#stopped = true;
    this.#timer?.cancel();
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const { done } of waiting) done(Reason.STOPPED);
  }

  get #owedBatches(): number {
    if (!this.#working || this.#stopped || this.#options.compactionSleepMs !== undefined) return 0;
    const { earnedWork, compactionWork } = this.#store.counters;
    return (earnedWork - compactionWork - this.#waivedWork) / this.#options.compactionBatchLimit;
  }

  #setOwed(batches: number): void {
    const { earnedWork, compactionWork } = this.#store.counters;
    this.#waivedWork = earnedWork - compactionWork - batches * this.#options.compactionBatchLimit;
    this.#heldSince = undefined;
  }

  #begin(): void {
    if (!this.#working) this.#setOwed(0);
    this.#working = true;
    this.#arm();
  }

  #catchUpSoon(): void {
    if (this.#isCatchingUp || this.#owedBatches < 1) return;
    this.#isCatchingUp = true;
    this.#clock.defer(this.#catchUp);
  }

  /** Runs once in each event-loop iteration until the work is done, or has to wait for a commit or a transaction. */
  readonly #catchUp = (): void => {
    this.#isCatchingUp = false;
    const { counters } = this.#store;
    const { compactionWork } = counters;
    const end = this.#clock.now() + RECORDS_SLICE_MS * (this.isBehind ? COMPACTION_SLICES_MAX : 1);
    while (this.#owedBatches > 0 && this.#clock.now() < end) {
      const before = counters.compactionWork;
      this.#work();
      if (counters.compactionWork === before) break;
    }
    if (counters.compactionWork === compactionWork) return;
    this.#onChanges();
    this.#catchUpSoon();
  };

  #arm(pauseMs = this.#options.compactionSleepMs ?? 0): void {
    if (this.#timer !== undefined || this.#stopped || !this.#working || this.#isLoading) return;
    this.#timer = this.#clock.setTimer(pauseMs, () => {
      this.#timer = undefined;
      if (!this.#working) return;
      const began = this.#clock.now();
      const hasRemoved = this.#work();
      this.#onChanges();
      const sleepMs = this.#options.compactionSleepMs;
      if (sleepMs === undefined) this.#arm(Math.max(PAUSE_MS_MIN, this.#pace(this.#clock.now() - began)));
      else this.#arm(sleepMs * (hasRemoved ? 1 : COMPACTION_READING_PAUSE_SHARE));
    });
  }

  /** The wait for the disk replaces the pause. */
  #await(loading: Promise<void>): void {
    this.#isLoading = true;
    void loading.then(() => {
      this.#isLoading = false;
      this.#arm(0);
      this.#catchUpSoon();
    });
  }

  /** True if records were removed. */
  #work(): boolean {
    if (this.#isLoading || this.#options.isHeld?.() === true) return false;
    const { compactedRecords } = this.#store.counters;
    const began = this.#clock.now();
    this.#beganAt ??= began;
    const { counters } = this.#store;
    const { compactionBatchLimit } = this.#options;
    const rest = workForSlice(this.#clock, compactionBatchLimit, (records) => {
      this.#working = this.#store.compactSome(records);
      return this.#working && counters.compactedRecords - compactedRecords < compactionBatchLimit;
    });
    if (typeof rest !== 'boolean') this.#await(rest);
    // Work ahead of the writes counts only a little, or a quiet hour would excuse a flood.
    if (this.#owedBatches < -COMPACTION_OWED_BATCHES_MAX) this.#setOwed(-COMPACTION_OWED_BATCHES_MAX);
    if (!this.isBehind) this.#heldSince = undefined;
    const now = this.#clock.now();
    const hasWorked = this.#store.counters.compactedRecords > compactedRecords;
    if (this.#working || hasWorked) {
      this.#counters.compactionPauseMs.observe(now - began);
      this.#counters.indexPauseMs.observe(now - began);
    }
    if (this.#working) return hasWorked;
    this.#tookMs = now - this.#beganAt;
    if (hasWorked || this.#beganAt < began) {
      this.#counters.compactionTotalMs.observe(now - this.#beganAt);
      this.#counters.compactedAt = this.#clock.wallTime();
    }
    this.#beganAt = undefined;
    return hasWorked;
  }
}
