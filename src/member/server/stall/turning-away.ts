/**
 * Decides when a member that can no longer hide a stall of its disk sends its clients to other members, and when it serves them
 * again (docs/decisions/0023-a-stalled-disk.md). `api/v3/turning-away.ts` refuses the calls.
 */
import { durationText, type LogSink } from '../../../base/platform/index.js';
import { NOBODY, type RaftNode } from '../../../raft/index.js';
import { Reason, type Refusal } from '../../../rpc/wire/index.js';
import { requestTimeoutFor } from '../limits.js';
import type { MemberCounters } from '../member-counters.js';
import type { Proposals } from '../proposals.js';
import type { ReadBarrier } from '../read-barrier.js';
import type { DiskStalls } from './disk-stalls.js';
import { RETURN_ELECTIONS } from './limits.js';

export interface TurningAwayParts {
  readonly node: Pick<RaftNode, 'role' | 'leader' | 'appliedIndex'>;
  readonly stalls: Pick<DiskStalls, 'logMs' | 'backendMs' | 'isLogStalled' | 'isLogHung' | 'isBudgetUsed'>;
  readonly proposals: Pick<Proposals, 'refuseQueued'>;
  readonly reads: Pick<ReadBarrier, 'failAll'>;
  readonly counters: Pick<MemberCounters, 'refusals'>;
  readonly sink: LogSink;
  /** True while a snapshot or a defragmentation keeps the backend from committing. */
  isMaintained(): boolean;
}

export class TurningAway {
  /** Ends the calls that would wait for ever. */
  onBegin: (() => void) | undefined;
  readonly #electionMs: number;
  readonly #parts: TurningAwayParts;
  /** When it began, or when this leader last tried to hand over. Undefined while the member serves. */
  #since: number | undefined;
  /** When this member last began to hand over for its disk. */
  #handedOverAt = Number.NEGATIVE_INFINITY;
  #leaderCommit = 0;
  /** What the leader had committed at a tick, until this member has applied it. */
  #due: { readonly index: number; readonly at: number } | undefined;
  /** When the disk was last no obstacle to applying that, and when the member was last unfit to serve again. */
  #unblockedAt = Number.NEGATIVE_INFINITY;
  #unfitAt = Number.NEGATIVE_INFINITY;

  constructor(electionMs: number, parts: TurningAwayParts) {
    this.#electionMs = electionMs;
    this.#parts = parts;
  }

  /** Why the member sends its clients away. Undefined while it serves. */
  get cause(): 'disk' | 'cut-off' | undefined {
    return this.#since === undefined ? undefined : 'disk';
  }

  get isOn(): boolean {
    return this.cause !== undefined;
  }

  /** Counts a call that is turned away, and returns its error. Nothing of the call may have been proposed. */
  refusal(): Refusal {
    this.#parts.counters.refusals.note('stalled-disk', 'sent a client to another member');
    return Reason.DISK_STALLED;
  }

  /** An append names the leader's commit index, even if it has no entries or is ignored. */
  noteLeaderCommit(index: number): void {
    if (index > this.#leaderCommit) this.#leaderCommit = index;
  }

  /** A former leader whose log hangs cannot save the new term, and so cannot catch up. */
  noteHandover(now: number): void {
    this.#handedOverAt = now;
    if (this.#hangsSinceHandover(now)) this.#begin(now);
  }

  /** A shorter stall must not cost a client its watch or its wait for a lock. */
  #hangsSinceHandover(now: number): boolean {
    const { stalls } = this.#parts;
    return stalls.isLogHung && stalls.logMs >= now - this.#handedOverAt;
  }

  tick(now: number): void {
    const { node, stalls, reads } = this.#parts;
    if (this.#due === undefined || this.#due.index <= node.appliedIndex)
      this.#due = this.#leaderCommit > node.appliedIndex ? { index: this.#leaderCommit, at: now } : undefined;
    if (this.#since !== undefined) return this.#review(now, this.#since);
    if (node.role !== 'leader' && this.#hangsSinceHandover(now)) {
      this.#begin(now);
      return reads.failAll(Reason.TIMEOUT);
    }
    if (this.#due === undefined) return;
    const isBlocked = stalls.isLogStalled || (stalls.isBudgetUsed && !this.#parts.isMaintained());
    if (!isBlocked || node.role === 'leader') this.#unblockedAt = now;
    if (now - Math.max(this.#due.at, this.#unblockedAt) < requestTimeoutFor(this.#electionMs)) return;
    this.#begin(now);
    reads.failAll(Reason.TIMEOUT);
  }

  #begin(now: number): void {
    const { stalls, proposals, sink } = this.#parts;
    const wasOn = this.isOn;
    this.#since = this.#unfitAt = now;
    if (wasOn) return;
    sink.log('warn', 'the disk is stalled; sending clients to other members', {
      'stalled-for': durationText(Math.max(stalls.logMs, stalls.backendMs)),
      detail: 'writes, linearizable reads and watches are refused until the disk works again',
      remedy: 'check whether the disk is slow, failing or full',
    });
    proposals.refuseQueued(() => this.refusal());
    this.onBegin?.();
  }

  /** A leader whose handover has failed can still serve. Any other member needs a disk that works, and must have caught up. */
  #review(now: number, since: number): void {
    const { node, stalls, sink } = this.#parts;
    const hasWritten = Math.max(stalls.logMs, stalls.backendMs) < now - since;
    const isBehind = node.leader !== NOBODY && now - (this.#due?.at ?? now) >= this.#electionMs;
    if (node.role !== 'leader' && (!hasWritten || isBehind)) this.#unfitAt = now;
    if (now - this.#unfitAt < RETURN_ELECTIONS * this.#electionMs) return;
    this.#since = undefined;
    this.#unblockedAt = now;
    sink.log('info', 'serving clients again after a stall of the disk', {});
  }
}
