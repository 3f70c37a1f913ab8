/**
 * A leader's knowledge of one node's log, and the flow of entries to it. Three states:
 *
 *     probe      one append at a time until the logs are found to match
 *     replicate  appends are streamed ahead of their acks, within the window of {@link Inflights}
 *     snapshot   nothing is sent until the follower has what was compacted away here
 *
 * A rejection or a lost message leads from replicate to probe, an ack from probe to replicate, a compacted `next` to
 * snapshot, and the snapshot's ack or failure back to probe.
 *
 * Invariants: `match < next`; everything up to `match` is durable there and equals the leader's log; in probe and
 * snapshot the window is empty; `pendingSnapshot > 0` only in snapshot.
 */
import { assert } from '../../base/stdx/index.ts';
import type { NodeId } from '../entry.ts';
import type { ProgressState, ProgressStatus } from '../status.ts';
import type { Inflights } from './inflights.ts';

export class Progress {
  readonly id: NodeId;
  match = 0;
  /** The first entry of the next append. */
  next: number;
  state: ProgressState = 'probe';
  /** In the snapshot state: the index of the snapshot in flight. */
  pendingSnapshot = 0;
  /** Heard from since the last quorum check. */
  recentActive = false;
  /**
   * No append is sent until an ack or heartbeat response arrives, because a probe is in flight or the window
   * is full.
   */
  flowPaused = false;
  /** The highest commit index that this node was sent; saves appends that only repeat it. */
  sentCommit = 0;
  learner = false;
  /** The latest read-confirmation round this node has answered, see `reads.ts`. */
  readRound = 0;
  /** The latest round in which it has also reported its durable index, and whether its last response did. */
  reportedRound = 0;
  reportsDurable = false;
  /** The last entry that it has forwarded to this leader. */
  forwarded = 0;
  /** The highest durable index that was announced to it. It may have committed that much. */
  announced = 0;
  /**
   * The number of regular heartbeats whose response may trigger a probe. Heartbeats that only confirm reads
   * do not count: under heavy load each would cost a redundant append.
   */
  probesDue = 0;
  readonly inflights: Inflights;

  constructor(id: NodeId, next: number, inflights: Inflights) {
    this.id = id;
    this.next = next;
    this.inflights = inflights;
  }

  #reset(state: ProgressState): void {
    this.flowPaused = false;
    this.pendingSnapshot = 0;
    this.state = state;
    this.inflights.clear();
  }

  becomeProbe(): void {
    // After a snapshot the follower is known to have it, once its ack or report has come, even if match lags.
    const next = this.state === 'snapshot' ? Math.max(this.match, this.pendingSnapshot) + 1 : this.match + 1;
    this.#reset('probe');
    this.next = next;
    this.#lowerSentCommit();
  }

  becomeReplicate(): void {
    this.#reset('replicate');
    this.next = this.match + 1;
  }

  becomeSnapshot(snapshotIndex: number): void {
    this.#reset('snapshot');
    this.pendingSnapshot = snapshotIndex;
    this.next = snapshotIndex + 1;
    this.sentCommit = snapshotIndex;
  }

  /**
   * The follower may have missed the messages that carried a commit index above the entries it is known to
   * have.
   */
  #lowerSentCommit(): void {
    if (this.sentCommit > this.next - 1) this.sentCommit = this.next - 1;
  }

  get paused(): boolean {
    return this.state === 'snapshot' || this.flowPaused;
  }

  /** True if the follower, once it knows `commit`, can commit something new. */
  canBumpCommit(commit: number): boolean {
    return commit > this.sentCommit && this.sentCommit < this.next - 1;
  }

  /** Accounts for an append of `count` entries that was just sent. */
  sentAppend(count: number, bytes: number, commit: number): void {
    assert(this.state !== 'snapshot', 'no append is sent while a snapshot is under way');
    if (this.state === 'replicate') {
      if (count > 0) {
        this.next += count;
        this.inflights.add(this.next - 1, bytes);
      }
      this.flowPaused = this.inflights.full;
    } else if (count > 0) {
      this.flowPaused = true;
    }
    this.sentCommit = commit;
  }

  /** Records an ack for everything up to `index`. Returns false if that was already known. */
  acked(index: number): boolean {
    if (index <= this.match) return false;
    this.match = index;
    if (this.next <= index) this.next = index + 1;
    this.flowPaused = false;
    return true;
  }

  /**
   * The append after `rejected` was refused; the logs may meet at `hint`. False if the refusal is out of date: it was
   * overtaken by an ack, or it answers a probe other than the present one.
   */
  rejected(rejected: number, hint: number): boolean {
    if (this.state === 'replicate') {
      if (rejected <= this.match) return false;
      this.next = this.match + 1;
    } else {
      if (rejected !== this.next - 1) return false;
      this.next = Math.max(Math.min(rejected, hint + 1), this.match + 1);
      this.flowPaused = false;
    }
    this.#lowerSentCommit();
    return true;
  }

  status(): ProgressStatus {
    return {
      id: this.id,
      match: this.match,
      next: this.next,
      state: this.state,
      learner: this.learner,
      paused: this.paused,
      pendingSnapshot: this.pendingSnapshot,
      recentActive: this.recentActive,
      inflightMessages: this.inflights.count,
      inflightBytes: this.inflights.bytes,
      inflightFull: this.inflights.full,
    };
  }
}
