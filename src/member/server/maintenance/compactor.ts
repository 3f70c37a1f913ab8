/**
 * Removes compacted records in slices of `compaction-batch-limit` records, so that no request waits for it. It is paced like
 * other background work, unless `compaction-sleep-interval` states the pause.
 */

import type { Clock, Timer } from '../../../base/platform/index.js';
import { Reason, type Refusal } from '../../../rpc/wire/index.js';
import type { Store } from '../../../store/mvcc/index.js';
import { COMPACTION_READING_PAUSE_SHARE } from '../limits.js';
import { MemberCounters } from '../member-counters.js';
import type { Pace } from './pacing.js';
import { workForSlice } from './time-slice.js';

export interface CompactorOptions {
  readonly compactionBatchLimit: number;
  readonly compactionSleepMs: number | undefined;
}

/** Is notified when a compaction is applied, and again when its records are gone from the backend. */
export interface CompactionListener {
  onBegan(revision: number): void;
  onFinished(revision: number, tookMs: number): void;
}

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
  }

  /** Called after entries were applied, because one of them may be a compaction. */
  noteChanges(): void {
    const { compactedRevision } = this.#store;
    if (compactedRevision === this.#seenRevision) return;
    this.#seenRevision = compactedRevision;
    if (compactedRevision > this.#reportedRevision) this.#listener.onBegan(compactedRevision);
    this.#working = true;
    this.#arm();
  }

  /** A snapshot has replaced the store's content, including its compaction state. */
  noteReplaced(): void {
    this.#seenRevision = this.#store.compactedRevision;
    this.#reportedRevision = this.#store.finishedCompactRevision;
    this.#working = true;
    this.#arm();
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

  #arm(pauseMs = this.#options.compactionSleepMs ?? 0): void {
    if (this.#timer !== undefined || this.#stopped || !this.#working) return;
    this.#timer = this.#clock.setTimer(pauseMs, () => {
      this.#timer = undefined;
      const began = this.#clock.now();
      const hasRemoved = this.#work();
      this.#onChanges();
      const sleepMs = this.#options.compactionSleepMs;
      if (sleepMs === undefined) this.#arm(this.#pace(this.#clock.now() - began));
      else this.#arm(sleepMs * (hasRemoved ? 1 : COMPACTION_READING_PAUSE_SHARE));
    });
  }

  /** True if records were removed. */
  #work(): boolean {
    const { compactedRecords } = this.#store.counters;
    const began = this.#clock.now();
    this.#beganAt ??= began;
    const { counters } = this.#store;
    const { compactionBatchLimit } = this.#options;
    workForSlice(this.#clock, compactionBatchLimit, (records) => {
      this.#working = this.#store.compactSome(records);
      return this.#working && counters.compactedRecords - compactedRecords < compactionBatchLimit;
    });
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
