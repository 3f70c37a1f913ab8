/**
 * Decides when a member sends its clients to other members, and when it serves them again. It does so when it can no longer hide a
 * stall of its disk (docs/decisions/0023-a-stalled-disk.md), and when it is cut off (docs/decisions/0025-a-broken-link.md).
 * `outcomes.ts` says what each call then gets, and `api/v3/turning-away.ts` refuses the calls.
 */

import { durationText, type LogSink } from '../../../base/platform/index.ts';
import { assert } from '../../../base/stdx/index.ts';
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
import { NEW_TOKEN_MS, REFUSED_TOKENS_MAX, RETURN_ELECTIONS } from './limits.ts';
import { clientOf, movesWatches } from './moving-clients.ts';
import {
  type Call,
  type CallKind,
  isHeld,
  type MemberState,
  outcomeOf,
  type Refused,
  type Stage,
  TRY_ANOTHER_MEMBER,
} from './outcomes.ts';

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
    'isOverdue' | 'isCutOff' | 'absence' | 'hasGivenUp' | 'silentElections'
  >;
  readonly counters: Pick<MemberCounters, 'refusals'>;
  readonly sink: LogSink;
  /** True while a snapshot or a defragmentation keeps the backend from committing. */
  isMaintained(): boolean;
  /** See {@link MemberState.isMixed}. */
  isMixed(): boolean;
  isLearner(): boolean;
  /** True during an election that began before etcd would have missed its leader. */
  expectsLeader(): boolean;
}

/** The member hides any stall of its disk. */
interface Serving {
  readonly kind: 'serving';
  /** When the disk was last no obstacle to applying what the leader has committed. */
  unblockedAt: number;
}

/** The member sends its clients away for its disk. It is `stranded` once it has also ended the calls that it had begun. */
interface Away {
  kind: 'away' | 'stranded';
  /** When that began, or when this leader last tried to hand over. */
  since: number;
  /** When the member was last unfit to serve again. */
  unfitAt: number;
}

function callOf(call: Requester, kind: CallKind, stage: Stage): Call {
  const requiresLeader = call.metadata?.('hasleader') === 'true';
  return { kind, stage, requiresLeader, timeoutMs: call.timeoutMs ?? Number.POSITIVE_INFINITY };
}

export class TurningAway {
  /** Called whenever a cause begins. */
  readonly onBegin: (() => void)[] = [];
  /** Called once during a stall, when the member can apply nothing more, but its proposals still reach a leader. */
  onStranded: (() => void) | undefined;
  /** Called when the member serves again after it has sent clients away. */
  onEnd: (() => void) | undefined;
  /** Called when the open streams that require a leader must end. */
  onGiveUp: (() => void) | undefined;
  /** The calls that wait for the leader outside the read barrier, and have proposed nothing. A finished one is removed. */
  readonly waiting = new Set<Requester>();
  readonly #electionMs: number;
  readonly #parts: TurningAwayParts;
  #wasCutOff = false;
  #hadGivenUp = false;
  #hasSentAway = false;
  /** When each token of a refused stream first came. */
  readonly #tokens = new Map<string, number>();
  #disk: Serving | Away = { kind: 'serving', unblockedAt: Number.NEGATIVE_INFINITY };
  /** When this member last began to hand over for its disk. */
  #handedOverAt = Number.NEGATIVE_INFINITY;
  #leaderCommit = 0;
  /** What the leader had committed at a tick, until this member has applied it. */
  #due: { readonly index: number; readonly at: number } | undefined;

  constructor(electionMs: number, parts: TurningAwayParts) {
    this.#electionMs = electionMs;
    this.#parts = parts;
  }

  /** Why the member sends its clients away. A stalled disk comes first. Undefined while it serves. */
  get cause(): 'disk' | 'cut-off' | undefined {
    if (this.#disk.kind !== 'serving') return 'disk';
    return this.isCutOff ? 'cut-off' : undefined;
  }

  get isOn(): boolean {
    return this.cause !== undefined;
  }

  get isCutOff(): boolean {
    return this.#parts.contact.isCutOff;
  }

  get #state(): MemberState {
    const { contact, isMixed, isLearner, expectsLeader } = this.#parts;
    return {
      absence: contact.absence === 'leaderless' && expectsLeader() ? 'none' : contact.absence,
      silentMs: contact.silentElections * this.#electionMs,
      hasGivenUp: contact.hasGivenUp,
      isStalled: this.cause === 'disk',
      hasSentAway: this.#hasSentAway,
      isLearner: isLearner(),
      isMixed: isMixed(),
    };
  }

  /** Looks the call up in the table. Returns undefined if it goes on. */
  judge(call: Requester, kind: CallKind, stage: Stage): Refused | undefined {
    const outcome = outcomeOf(this.#state, clientOf(call), callOf(call, kind, stage));
    return outcome === 'serve' || outcome === 'wait' ? undefined : outcome;
  }

  /** A signed token stays unknown while its streams are refused. Clients that log in within the same second may get equal ones. */
  isNewToken(token: string, now: number): boolean {
    if (this.#tokens.size >= REFUSED_TOKENS_MAX) this.#tokens.clear();
    return now - this.#tokens.getOrInsert(token, now) <= NEW_TOKEN_MS;
  }

  /** True if the call must wait for the end of the outage, and may not even time out. */
  holds(call: Requester, kind: CallKind): boolean {
    return isHeld(this.#state, clientOf(call), callOf(call, kind, 'waiting'));
  }

  /** Returns the error for a call that has begun, if it must end now. */
  refusalOf(call: Requester, kind: CallKind, stage: 'queued' | 'waiting'): Refusal | undefined {
    const refused = this.judge(call, kind, stage);
    assert(refused === undefined || refused.delayMs === 0, 'a call that has begun is refused at once');
    return refused && this.count(refused);
  }

  /** True if the client of this call should connect again, which moves it behind a load balancer. Without a call, true if all should. */
  shouldLeave(call: Requester | undefined): boolean {
    return this.cause === 'disk' || (this.isCutOff && call !== undefined && movesWatches(clientOf(call)));
  }

  /** Counts a call that is sent away, and returns its error. */
  count({ refusal }: Refused): Refusal {
    const reason = this.cause === 'disk' ? 'stalled-disk' : 'cut-off';
    if (refusal === TRY_ANOTHER_MEMBER)
      this.#parts.counters.refusals.note(reason, 'sent a client to another member');
    return refusal;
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
    this.#followLoss();
    this.#followDisk(now);
    this.#strand();
    if (!this.#hasSentAway || this.isOn) return;
    this.#hasSentAway = false;
    this.#tokens.clear();
    this.onEnd?.();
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

  #followLoss(): void {
    const { hasGivenUp } = this.#parts.contact;
    if (hasGivenUp && !this.#hadGivenUp) this.onGiveUp?.();
    this.#hadGivenUp = hasGivenUp;
  }

  #sendAway(): void {
    assert(this.isOn, 'clients are sent away only for a cause');
    this.#parts.proposals.refuseQueued((call) => this.refusalOf(call, 'other', 'queued'));
    for (const listener of this.onBegin) listener();
    this.#hasSentAway = true;
  }

  /** The writes that it has sent would get no response, and the deletion of a waiter's key would have to wait behind them. */
  #strand(): void {
    const { node, contact, proposals } = this.#parts;
    if (this.#disk.kind !== 'away') return;
    if (node.role === 'leader' || node.leader === NOBODY || contact.isOverdue) return;
    this.#disk.kind = 'stranded';
    proposals.failSent(Reason.TIMEOUT);
    this.onStranded?.();
  }

  #followDisk(now: number): void {
    const { node, reads, sink } = this.#parts;
    if (this.#due === undefined || this.#due.index <= node.appliedIndex)
      this.#due = this.#leaderCommit > node.appliedIndex ? { index: this.#leaderCommit, at: now } : undefined;
    if (this.#disk.kind === 'serving') {
      if (!this.#mustLeave(this.#disk, now)) return;
      assert(node.role !== 'leader', 'a leader sends its clients away only as it hands over');
      this.#begin(now);
      reads.failAll(Reason.TIMEOUT);
    } else if (this.#mayReturn(this.#disk, now)) {
      this.#disk = { kind: 'serving', unblockedAt: now };
      sink.log('info', 'serving clients again after a stall of the disk', {});
    }
  }

  /** True if the disk has kept the member from applying a committed entry for the request timeout. */
  #mustLeave(serving: Serving, now: number): boolean {
    const { node, stalls, applier, isMaintained } = this.#parts;
    if (node.role !== 'leader' && this.#hangsSinceHandover(now)) return true;
    if (this.#due === undefined) return false;
    const lacksRecord = applier.waitsForRecord && stalls.isBackendStalled;
    const isBlocked = stalls.isLogStalled || lacksRecord || (stalls.isBudgetUsed && !isMaintained());
    if (!isBlocked || node.role === 'leader') serving.unblockedAt = now;
    return now - Math.max(this.#due.at, serving.unblockedAt) >= requestTimeoutFor(this.#electionMs);
  }

  /** A leader whose handover has failed can still serve. Any other member needs a disk that works, and must have caught up. */
  #mayReturn(away: Away, now: number): boolean {
    const { node, stalls } = this.#parts;
    const hasWritten = Math.max(stalls.logMs, stalls.backendMs) < now - away.since;
    const isBehind = node.leader !== NOBODY && now - (this.#due?.at ?? now) >= this.#electionMs;
    if (node.role !== 'leader' && (!hasWritten || isBehind)) away.unfitAt = now;
    return now - away.unfitAt >= RETURN_ELECTIONS * this.#electionMs;
  }

  #begin(now: number): void {
    const { stalls, sink } = this.#parts;
    if (this.#disk.kind !== 'serving') {
      this.#disk.since = this.#disk.unfitAt = now;
      return;
    }
    this.#disk = { kind: 'away', since: now, unfitAt: now };
    sink.log('warn', 'the disk is stalled; sending clients to other members', {
      'stalled-for': durationText(Math.max(stalls.logMs, stalls.backendMs)),
      detail: 'writes, linearizable reads and most watches are refused until the disk works again',
      remedy: 'check whether the disk is slow, failing or full',
    });
    this.#sendAway();
  }
}
