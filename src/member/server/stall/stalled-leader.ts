/**
 * Decides when a leader with a stalled disk hands over (docs/decisions/0023-a-stalled-disk.md). It keeps leading while it can hide the
 * stall, because afterwards its own clients have to move. It hands over only for a member whose disk is better. If shared storage
 * stalls all members, a change of leader helps nobody.
 */
import type { LogSink } from '../../../base/platform/index.ts';
import { assert } from '../../../base/stdx/index.ts';
import { NOBODY, type NodeId, type ProgressStatus, type RaftNode } from '../../../raft/index.ts';
import type { TurningAway } from '../away/turning-away.ts';
import type { Handovers } from '../handover/handovers.ts';
import { isWithinReach, type PeerNetwork } from '../peer-network.ts';
import type { DiskStalls } from './disk-stalls.ts';
import {
  HANDOVER_BACKLOG_SHARE,
  LAG_RECOVERY_SHARE,
  LAGGING_MS_MAX,
  REPORTS_ELECTIONS,
  STALL_GRACE_ELECTIONS,
} from './limits.ts';

export interface StalledLeaderParts {
  readonly node: RaftNode;
  readonly network: PeerNetwork;
  readonly sink: LogSink;
  readonly handovers: Pick<Handovers, 'successor' | 'begin' | 'mayTakeOver'>;
  readonly stalls: Pick<DiskStalls, 'logMs' | 'backendMs' | 'isLagging' | 'isLogStalled' | 'isLogOverdue'>;
  readonly turningAway: Pick<TurningAway, 'noteHandover'>;
  readonly maintenance: { readonly backlogShare: number };
  /**
   * True if something waits for the disk that cannot be hidden: an entry, a snapshot, a write that has found no space, or one that
   * has outpaced a defragmentation.
   */
  isBlocked(): boolean;
  /** How long a commit of the backend must have taken before the leader hands over for it. */
  commitMsMax(): number;
}

const WARNINGS = {
  log: {
    message: 'the log of this leader does not get on; handing over',
    detail: 'a write to the write-ahead log is stalled, so this member transfers the leadership',
  },
  backend: {
    message: 'the database of this leader is stalled; handing over',
    detail: 'a commit of the database is stalled, so this member transfers the leadership',
  },
} as const;

/**
 * What shows that the other logs work. The leader marks the end of its log when it wants to hand over, and is overtaken once the
 * others have committed that entry without it.
 */
type Evidence =
  | { readonly kind: 'none' }
  | { readonly kind: 'marked'; readonly index: number }
  | { readonly kind: 'overtaken'; readonly index: number; readonly at: number };

const NO_EVIDENCE: Evidence = { kind: 'none' };

interface Verdict {
  readonly disk: keyof typeof WARNINGS;
  readonly stalledMs: number;
  readonly to: NodeId;
}

export class StalledLeader {
  readonly #electionMs: number;
  readonly #parts: StalledLeaderParts;
  #evidence = NO_EVIDENCE;
  #handedOverAt = Number.NEGATIVE_INFINITY;
  /** How long the disk has lagged during this leadership, less a share of the time in which it has not. */
  #laggingMs = 0;
  #tickedAt = 0;
  /** The last tick at which this member did not lead. */
  #followedAt = Number.NEGATIVE_INFINITY;

  constructor(electionMs: number, parts: StalledLeaderParts) {
    this.#electionMs = electionMs;
    this.#parts = parts;
  }

  tick(now: number): void {
    const verdict = this.#judge(now);
    if (verdict !== undefined) this.#handOver(verdict, now);
  }

  /** Returns undefined while this member should not hand over. */
  #judge(now: number): Verdict | undefined {
    const { node, stalls, maintenance, isBlocked, commitMsMax } = this.#parts;
    const electionMs = this.#electionMs;
    const leads = node.role === 'leader';
    if (!leads) this.#followedAt = now;
    const isLong = this.#countLag(now, leads) >= LAGGING_MS_MAX;
    const isUrgent = leads && (maintenance.backlogShare > HANDOVER_BACKLOG_SHARE || isBlocked());
    if (isLong || (isUrgent && stalls.isLogStalled)) this.#followOthers(now);
    else this.#evidence = NO_EVIDENCE;
    if (!(isLong || isUrgent) || now - this.#handedOverAt < electionMs) return undefined;
    const { logMs, backendMs } = stalls;
    // After a stall of all disks, the others may merely have resumed first.
    const graceMs = isLong ? 0 : electionMs * STALL_GRACE_ELECTIONS;
    const isLogDue = isLong || stalls.isLogOverdue;
    const hasReports = now - this.#followedAt >= electionMs * REPORTS_ELECTIONS;
    const verdict = isLogDue ? this.#choose('log', logMs, this.#withBetterLog(now - graceMs)) : undefined;
    if (verdict !== undefined) return verdict;
    return backendMs >= commitMsMax() && hasReports
      ? this.#choose('backend', backendMs, this.#withBetterBackend(now - backendMs / 2))
      : undefined;
  }

  #countLag(now: number, leads: boolean): number {
    const { stalls } = this.#parts;
    const passedMs = Math.min(now - this.#tickedAt, this.#electionMs);
    this.#tickedAt = now;
    if (!leads) this.#laggingMs = 0;
    else if (stalls.isLagging) this.#laggingMs += passedMs;
    else
      this.#laggingMs = Math.max(
        0,
        Math.min(this.#laggingMs, LAGGING_MS_MAX) - passedMs * LAG_RECOVERY_SHARE,
      );
    return this.#laggingMs;
  }

  /** An entry that is committed although this log lacks it shows that a majority of the other logs work. */
  #followOthers(now: number): void {
    const { id, progress, lastIndex, commit } = this.#parts.node.status();
    const durable = progress.find((each) => each.id === id)?.match ?? lastIndex;
    if (this.#evidence.kind === 'none' || this.#evidence.index <= durable)
      this.#evidence = lastIndex > durable ? { kind: 'marked', index: lastIndex } : NO_EVIDENCE;
    if (this.#evidence.kind === 'marked' && commit >= this.#evidence.index)
      this.#evidence = { kind: 'overtaken', index: this.#evidence.index, at: now };
  }

  #withBetterLog(committedBy: number): readonly ProgressStatus[] {
    const evidence = this.#evidence;
    if (evidence.kind !== 'overtaken' || evidence.at > committedBy) return [];
    return this.#otherVoters().filter(({ match }) => match >= evidence.index);
  }

  #withBetterBackend(since: number): readonly ProgressStatus[] {
    const { node, handovers, stalls } = this.#parts;
    const better = this.#otherVoters().filter(({ id }) => handovers.mayTakeOver(id, since));
    // This member cannot save a vote then, so the successor has to win without it.
    const isElectable = !stalls.isLogStalled || better.length > node.status().confState.voters.length / 2;
    return isElectable ? better : [];
  }

  #otherVoters(): ProgressStatus[] {
    const { node, network } = this.#parts;
    const { progress } = node.status();
    return progress.filter((each) => each.id !== node.id && !each.learner && isWithinReach(network, each));
  }

  #choose(disk: Verdict['disk'], stalledMs: number, better: readonly ProgressStatus[]): Verdict | undefined {
    const to = this.#parts.handovers.successor('stalled-log', ({ id }) =>
      better.some((each) => each.id === id),
    );
    return to === NOBODY ? undefined : { disk, stalledMs, to };
  }

  #handOver({ disk, stalledMs, to }: Verdict, now: number): void {
    const { node, handovers, turningAway, sink } = this.#parts;
    assert(node.role === 'leader' && to !== node.id, 'only a leader hands over, and to another member');
    this.#handedOverAt = now;
    this.#evidence = NO_EVIDENCE;
    sink.log('warn', WARNINGS[disk].message, {
      detail: WARNINGS[disk].detail,
      remedy: 'check whether the disk is slow, failing or full',
      'stalled-for': `${Math.round(stalledMs)}ms`,
      to,
    });
    handovers.begin('stalled-log', to);
    turningAway.noteHandover(now);
  }
}
