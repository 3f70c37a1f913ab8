/** A member's counters for metrics. They are plain numbers, because counting must be nearly free. */
import { Refusals } from '../../base/platform/index.ts';
import { BucketHistogram, exponentialBounds } from '../../base/stdx/index.ts';
import { ApplyCounters } from './apply-counters.ts';
import { DiskTimes } from './disk-times.ts';
import type { HandoverReason } from './handover/policy.ts';

/** etcd's histogram buckets for disk latencies. */
const DISK_SECONDS = exponentialBounds(0.001, 2, 14);

export class MemberCounters {
  /** The member shares these with its listeners. */
  readonly refusals: Refusals;
  /** Leader changes seen by this member. */
  leaderChanges = 0;
  /** The handovers that this member has started as the leader. */
  readonly handovers = new Map<HandoverReason, number>();
  /** Heartbeats that the leader sent late, a sign that it or its disk is overloaded. */
  lateHeartbeats = 0;
  /** Counts the proposals that are not applied yet, by whether their callers still wait. */
  openProposals = (): { readonly awaited: number; readonly abandoned: number } => ({
    awaited: 0,
    abandoned: 0,
  });
  /** Proposals that timed out, were dropped, or were applied after their callers had left. */
  failedProposals = 0;
  /** The time that has gone into applying entries. */
  applyingMs = 0;
  /** Proposals that were lost with a leader, and proposed again. */
  repeatedProposals = 0;
  /** Read index requests that were retried or timed out. */
  slowReadIndexes = 0;
  /** Read indexes that were never confirmed. */
  failedReadIndexes = 0;
  /** Batches of entries that took longer to apply than the warning threshold. */
  slowApplies = 0;
  readonly applies = new ApplyCounters();
  readonly logWriteSeconds = new DiskTimes(DISK_SECONDS);
  readonly commitSeconds = new DiskTimes(DISK_SECONDS);
  /** The time to make a snapshot marker durable in the log. */
  readonly markerSeconds = new BucketHistogram(DISK_SECONDS);
  /** The time to receive a snapshot and make it durable. Two metrics report it, with different buckets. */
  readonly receivedStateSeconds = new BucketHistogram(exponentialBounds(0.1, 2, 10));
  readonly receivedStateSyncSeconds = new BucketHistogram(DISK_SECONDS);
  /** The duration of one compaction slice, and of a whole compaction. */
  readonly compactionPauseMs = new BucketHistogram(exponentialBounds(1, 2, 13));
  readonly indexPauseMs = new BucketHistogram(exponentialBounds(0.5, 2, 14));
  readonly compactionTotalMs = new BucketHistogram(exponentialBounds(100, 2, 14));
  /** When the last compaction finished, in Unix milliseconds, or 0 if none has. */
  compactedAt = 0;
  /** Learner promotions that this member made, and failed ones by reason. */
  promotedLearners = 0;
  readonly refusedPromotions = new Map<string, number>();
  readonly hashSeconds = new BucketHistogram(exponentialBounds(0.01, 2, 15));
  readonly hashKvSeconds = new BucketHistogram(exponentialBounds(0.01, 2, 15));
  readonly snapshotSeconds = new BucketHistogram(exponentialBounds(0.01, 2, 17));
  readonly defragmentSeconds = new BucketHistogram(exponentialBounds(0.1, 2, 13));
  defragmentsUnderWay = 0;
  /** Automatic ones that gave up or failed. */
  failedDefragmentations = 0;

  constructor(refusals = new Refusals({ now: () => 0, wallTime: () => 0 })) {
    this.refusals = refusals;
  }
}
