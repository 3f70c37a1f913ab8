/**
 * Decides when a member sends its clients to other members, and when it serves them again. It does so when it can no longer hide a
 * stall of its disk (docs/decisions/0023-a-stalled-disk.md), and when it is cut off (docs/decisions/0025-a-broken-link.md).
 * `api/v3/turning-away.ts` refuses the calls.
 */

import { durationText, type LogSink } from '../../../base/platform/index.ts';
import { NOBODY, type RaftNode } from '../../../raft/index.ts';
import { Reason, type Refusal } from '../../../rpc/wire/index.ts';
import type { Applier } from '../applier.ts';
import { requestTimeoutFor } from '../limits.ts';
import type { MemberCounters } from '../member-counters.ts';
import type { Proposals } from '../proposals.ts';
import type { ReadBarrier } from '../read-barrier.ts';
import type { DiskStalls } from '../stall/disk-stalls.ts';
import type { Requester } from '../waiter.ts';
import type { LeaderContact } from './leader-contact.ts';
import { RETURN_ELECTIONS } from './limits.ts';
import { movesOn, movesWatches } from './moving-clients.ts';

export interface TurningAwayParts {
  readonly node: Pick<RaftNode, 'role' | 'leader' | 'appliedIndex'>;
  readonly stalls: Pick<
    DiskStalls,
    'logMs' | 'backendMs' | 'isLogStalled' | 'isBackendStalled' | 'isLogHung' | 'isBudgetUsed'
  >;
  readonly applier: Pick<Applier, 'waitsForRecord'>;
  readonly proposals: Pick<Proposals, 'refuseQueued' | 'failSent'>;
  readonly reads: Pick<ReadBarrier, 'failAll' | 'callers'>;
  readonly contact: Pick<
    LeaderContact,
    'isOverdue' | 'isCutOff' | 'isLongCutOff' | 'isCounting' | 'silentElections'
  >;
  readonly counters: Pick<MemberCounters, 'refusals'>;
  readonly sink: LogSink;
  /** True while a snapshot or a defragmentation keeps the backend from committing. */
  isMaintained(): boolean;
  /** True if some member sends no clients away when it is cut off, as etcd does not. */
  isMixed(): boolean;
}

export class TurningAway {
  /** Called whenever a cause begins. */
  readonly onBegin: (() => void)[] = [];
  /** Called once during a stall, when the member can apply nothing more, but its proposals still reach a leader. */
  onStranded: (() => void) | undefined;
  /** The calls that wait for the leader outside the read barrier, and have proposed nothing. A finished one is removed. */
  readonly waiting = new Set<Requester>();
  readonly #electionMs: number;
  readonly #parts: TurningAwayParts;
  #wasCutOff = false;
  #isStranded = false;
  /** When it began for the disk, or when this leader last tried to hand over. Undefined while the disk is no cause. */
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

  /** Why the member sends its clients away. A stalled disk comes first. Undefined while it serves. */
  get cause(): 'disk' | 'cut-off' | undefined {
    if (this.#since !== undefined) return 'disk';
    return this.isCutOff ? 'cut-off' : undefined;
  }

  get isOn(): boolean {
    return this.cause !== undefined;
  }

  get isCutOff(): boolean {
    return this.#parts.contact.isCutOff;
  }

  /** See {@link TurningAwayParts.isMixed}. */
  get isMixed(): boolean {
    return this.#parts.isMixed();
  }

  /** See {@link LeaderContact.isLongCutOff}. */
  get isLongCutOff(): boolean {
    return this.#parts.contact.isLongCutOff;
  }

  /** For how long the member has had no contact with a leader. */
  get silentMs(): number {
    return this.#parts.contact.silentElections * this.#electionMs;
  }

  /** False if the member never sends clients away for lack of a leader. */
  get mayBeCutOff(): boolean {
    return this.#parts.contact.isCounting;
  }

  /** True if a call that needs new entries is refused now. After a cut, the contact may return at any moment, so other clients wait. */
  refuses(call: Requester): boolean {
    return this.#since !== undefined || (this.isCutOff && movesOn(call));
  }

  /** True if the client of this call should connect again, which moves it behind a load balancer. Without a call, true if all should. */
  shouldLeave(call: Requester | undefined): boolean {
    return this.#since !== undefined || (this.isCutOff && call !== undefined && movesWatches(call));
  }

  /** Counts a call that is turned away, and returns its error. Nothing of the call may have been proposed. */
  refusal(): Refusal {
    const reason = this.cause === 'disk' ? 'stalled-disk' : 'cut-off';
    this.#parts.counters.refusals.note(reason, 'sent a client to another member');
    return Reason.DISK_STALLED;
  }

  /** The calls that wait for the leader, other than in the queue of proposals. */
  waitingCalls(): object[] {
    return [...this.#parts.reads.callers(), ...this.waiting];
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
    for (const call of this.waiting) if (call.finished === true) this.waiting.delete(call);
    this.#followContact();
    this.#followDisk(now);
    this.#strand();
  }

  #followContact(): void {
    const { isCutOff } = this;
    const { sink } = this.#parts;
    if (isCutOff === this.#wasCutOff) return;
    this.#wasCutOff = isCutOff;
    if (!isCutOff) return sink.log('info', 'this member has a leader again', {});
    sink.log('warn', 'this member reaches no leader; sending clients to other members', {
      detail: 'clients that are not known to try another member wait',
      remedy: 'start the missing members, and check the network between the members',
    });
    this.#sendAway();
  }

  #sendAway(): void {
    this.#parts.proposals.refuseQueued((call) => (this.refuses(call) ? this.refusal() : undefined));
    for (const listener of this.onBegin) listener();
  }

  /** The writes that it has sent would get no response, and the deletion of a waiter's key would have to wait behind them. */
  #strand(): void {
    const { node, contact, proposals } = this.#parts;
    if (this.#since === undefined || this.#isStranded) return;
    if (node.role === 'leader' || node.leader === NOBODY || contact.isOverdue) return;
    this.#isStranded = true;
    proposals.failSent(Reason.TIMEOUT);
    this.onStranded?.();
  }

  #followDisk(now: number): void {
    const { node, stalls, reads } = this.#parts;
    if (this.#due === undefined || this.#due.index <= node.appliedIndex)
      this.#due = this.#leaderCommit > node.appliedIndex ? { index: this.#leaderCommit, at: now } : undefined;
    if (this.#since !== undefined) return this.#review(now, this.#since);
    if (node.role !== 'leader' && this.#hangsSinceHandover(now)) {
      this.#begin(now);
      return reads.failAll(Reason.TIMEOUT);
    }
    if (this.#due === undefined) return;
    const lacksRecord = this.#parts.applier.waitsForRecord && stalls.isBackendStalled;
    const isBlocked =
      stalls.isLogStalled || lacksRecord || (stalls.isBudgetUsed && !this.#parts.isMaintained());
    if (!isBlocked || node.role === 'leader') this.#unblockedAt = now;
    if (now - Math.max(this.#due.at, this.#unblockedAt) < requestTimeoutFor(this.#electionMs)) return;
    this.#begin(now);
    reads.failAll(Reason.TIMEOUT);
  }

  #begin(now: number): void {
    const { stalls, sink } = this.#parts;
    const wasOn = this.#since !== undefined;
    this.#since = this.#unfitAt = now;
    if (wasOn) return;
    sink.log('warn', 'the disk is stalled; sending clients to other members', {
      'stalled-for': durationText(Math.max(stalls.logMs, stalls.backendMs)),
      detail: 'writes, linearizable reads and most watches are refused until the disk works again',
      remedy: 'check whether the disk is slow, failing or full',
    });
    this.#isStranded = false;
    this.#sendAway();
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
