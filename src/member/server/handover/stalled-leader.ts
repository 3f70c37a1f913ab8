/**
 * A leader whose disk hangs or is full keeps sending heartbeats while its clients wait, so it must hand over by itself. It does
 * that only for a member whose disk is better. If shared storage stalls all members, a change of leader helps nobody.
 */
import type { LogSink } from '../../../base/platform/index.js';
import { NOBODY, type NodeId, type ProgressStatus, type RaftNode } from '../../../raft/index.js';
import { isWithinReach, type PeerNetwork } from '../peer-network.js';
import type { Handovers } from './handovers.js';
import { STALL_ELECTIONS, STALL_GRACE_ELECTIONS } from './limits.js';

export interface StalledLeaderParts {
  readonly node: RaftNode;
  readonly network: PeerNetwork;
  readonly sink: LogSink;
  readonly handovers: Pick<Handovers, 'successor' | 'begin' | 'lastBehindAt'>;
}

/** How long the current write to the log has taken, and how long a commit of the backend that proposals wait for. */
export interface Stalls {
  readonly logMs: number;
  readonly backendMs: number;
}

const WARNINGS = {
  log: {
    message: 'the log of this leader does not get on; handing over',
    detail: 'a write to the write-ahead log is stalled, so this member transfers the leadership',
  },
  backend: {
    message: 'the database of this leader is stalled; handing over',
    detail: 'writes wait for a commit of the database, so this member transfers the leadership',
  },
} as const;

export class StalledLeader {
  readonly #electionMs: number;
  readonly #parts: StalledLeaderParts;
  /** The end of the log at a time when it had been stalled for a while, and when the others had committed that. */
  #mark: { readonly index: number; committedAt: number | undefined } | undefined;
  #handedOverAt = Number.NEGATIVE_INFINITY;

  constructor(electionMs: number, parts: StalledLeaderParts) {
    this.#electionMs = electionMs;
    this.#parts = parts;
  }

  tick(now: number, { logMs, backendMs }: Stalls): void {
    const electionMs = this.#electionMs;
    const leads = this.#parts.node.role === 'leader';
    const isLogStalled = leads && logMs >= electionMs * STALL_ELECTIONS;
    if (isLogStalled) this.#followOthers(now);
    else this.#mark = undefined;
    if (!leads || now - this.#handedOverAt < electionMs) return;
    if (logMs >= electionMs && this.#handOver('log', logMs, this.#withBetterLog(now), now)) return;
    if (backendMs < electionMs) return;
    this.#handOver('backend', backendMs, this.#withBetterBackend(now - backendMs / 2, isLogStalled), now);
  }

  /** An entry that is committed although this log lacks it shows that a majority of the other logs work. */
  #followOthers(now: number): void {
    const { id, progress, lastIndex, commit } = this.#parts.node.status();
    const durable = progress.find((each) => each.id === id)?.match ?? lastIndex;
    if (this.#mark === undefined || this.#mark.index <= durable)
      this.#mark = lastIndex > durable ? { index: lastIndex, committedAt: undefined } : undefined;
    if (this.#mark !== undefined && commit >= this.#mark.index) this.#mark.committedAt ??= now;
  }

  #withBetterLog(now: number): readonly ProgressStatus[] {
    const mark = this.#mark;
    // After a stall of all disks, the others may merely have resumed first.
    if (mark?.committedAt === undefined || now - mark.committedAt < this.#electionMs * STALL_GRACE_ELECTIONS)
      return [];
    return this.#otherVoters().filter(({ match }) => match >= mark.index);
  }

  /** Followers report a stalled backend. One that cannot, such as etcd, counts as better. */
  #withBetterBackend(since: number, isLogStalled: boolean): readonly ProgressStatus[] {
    const { node, handovers } = this.#parts;
    const better = this.#otherVoters().filter(({ id }) => handovers.lastBehindAt(id) < since);
    // This member cannot save a vote then, so the successor has to win without it.
    const isElectable = !isLogStalled || better.length > node.status().confState.voters.length / 2;
    return isElectable ? better : [];
  }

  #otherVoters(): ProgressStatus[] {
    const { node, network } = this.#parts;
    const { progress } = node.status();
    return progress.filter((each) => each.id !== node.id && !each.learner && isWithinReach(network, each));
  }

  #handOver(
    what: keyof typeof WARNINGS,
    stalledMs: number,
    better: readonly ProgressStatus[],
    now: number,
  ): boolean {
    const { handovers, sink } = this.#parts;
    const to: NodeId = handovers.successor('stalled-log', ({ id }) => better.some((each) => each.id === id));
    if (to === NOBODY) return false;
    this.#handedOverAt = now;
    this.#mark = undefined;
    sink.log('warn', WARNINGS[what].message, {
      detail: WARNINGS[what].detail,
      remedy: 'check whether the disk is slow, failing or full',
      'stalled-for': `${Math.round(stalledMs)}ms`,
      to,
    });
    handovers.begin('stalled-log', to);
    return true;
  }
}
