/**
 * Elects a new leader without waiting for Raft's randomized timeout. A voter has lost its leader if the leader's process
 * refuses connections, or has been silent for an election timeout. It tells the other voters, and nothing else happens until
 * a majority has done so. Then the one with the best log campaigns alone, so that the votes do not split.
 *
 * This only chooses when an ordinary pre-vote begins. If it fails, Raft's own timeout follows.
 */
import type { Clock, LogSink, Timer } from '../../../base/platform/index.ts';
import { assert, must } from '../../../base/stdx/index.ts';
import { type Message, NOBODY, type NodeId, type RaftNode } from '../../../raft/index.ts';
import type { LeaderContact } from '../away/leader-contact.ts';
import type { PeerNetwork } from '../peer-network.ts';
import type { DiskStalls } from '../stall/disk-stalls.ts';
import type { LeaderLostNotice } from './failover-network.ts';
import { POSTPONED_TIMEOUT_FACTOR, STRAGGLER_HEARTBEATS } from './limits.ts';

export interface EarlyElectionOptions {
  readonly heartbeatMs: number;
  readonly electionMs: number;
}

export interface EarlyElectionParts {
  readonly node: RaftNode;
  readonly clock: Clock;
  readonly sink: LogSink;
  readonly network: Pick<PeerNetwork, 'failover' | 'connectedSince'>;
  readonly contact: Pick<LeaderContact, 'ticksSinceHeartbeat'>;
  readonly stalls: Pick<DiskStalls, 'canSaveVote'>;
  /** Runs the work and then carries out Raft's updates, unless the member has stopped. */
  advance(work: () => void): void;
}

type LogEnd = Pick<LeaderLostNotice, 'lastIndex' | 'lastTerm'>;

interface Loss {
  /** When the streams of a leader that refuses connections closed. Undefined once it has been silent for an election timeout. */
  closedAt: number | undefined;
  /** Runs while a majority waits for the remaining voters. */
  timer: Timer | undefined;
}

/** Returns a positive number if `a` is the more up-to-date log. */
function compareLogs(a: LogEnd, b: LogEnd): number {
  return a.lastTerm - b.lastTerm || a.lastIndex - b.lastIndex;
}

export class EarlyElection {
  readonly #options: EarlyElectionOptions;
  readonly #parts: EarlyElectionParts;
  readonly #electionTicks: number;
  /** The leader that this member last heard from, and its term. */
  #leader: NodeId = NOBODY;
  #term = 0;
  #loss: Loss | undefined;
  /** True if this member has campaigned since then, or has supported a candidate. */
  #hasChosen = false;
  #expectedUntil = Number.NEGATIVE_INFINITY;
  readonly #reports = new Map<NodeId, { readonly notice: LeaderLostNotice; readonly at: number }>();

  constructor(options: EarlyElectionOptions, parts: EarlyElectionParts) {
    this.#options = options;
    this.#parts = parts;
    this.#electionTicks = Math.floor(options.electionMs / options.heartbeatMs);
  }

  /** True for a short time after an early election has begun. etcd would not have missed its leader yet. */
  get expectsLeader(): boolean {
    return this.#parts.clock.now() < this.#expectedUntil;
  }

  /** Called before Raft sees the message. */
  noteMessage(message: Message): void {
    if (message.kind === 'pre-vote') return this.#noteCandidate(message);
    if (message.kind !== 'append' && message.kind !== 'heartbeat') return;
    if (message.term < this.#parts.node.term) return;
    this.#leader = message.from;
    this.#term = message.term;
    this.#hasChosen = false;
    this.stop();
  }

  /** Raft ignores candidates while it trusts its leader, so a member that has lost the leader must say so first. */
  #noteCandidate(candidate: LogEnd & { readonly term: number }): void {
    if (!this.#followsLeader || candidate.term <= this.#term) return;
    if (this.#loss === undefined && this.#parts.contact.ticksSinceHeartbeat < this.#electionTicks) return;
    if (compareLogs(candidate, this.#logEnd) >= 0) this.#hasChosen = true;
    if (this.#loss?.closedAt === undefined) return;
    this.#expect();
    this.#parts.node.step({ kind: 'forget-leader' });
  }

  noteRefused(peer: NodeId, closedAt: number): void {
    if (peer !== this.#leader || !this.#followsLeader || this.#loss !== undefined) return;
    this.#loss = { closedAt, timer: undefined };
    this.#report();
  }

  noteReport(notice: LeaderLostNotice): void {
    this.#reports.set(notice.from, { notice, at: this.#parts.clock.now() });
    this.#decide(false);
  }

  /** Called after Raft's ticks. The report is repeated, because it may have been lost. */
  tick(): void {
    const silentTicks = this.#parts.contact.ticksSinceHeartbeat;
    if (!this.#followsLeader) return this.stop();
    if (2 * silentTicks >= this.#electionTicks) this.#postponeTimeout();
    // The first tick may follow a message at once, so it does not count.
    if (silentTicks > this.#electionTicks) {
      this.#loss ??= { closedAt: undefined, timer: undefined };
      this.#loss.closedAt = undefined;
    }
    if (this.#loss !== undefined) this.#report();
  }

  /** Raft's own timeout would otherwise compete with the chosen candidate. */
  #postponeTimeout(): void {
    const { peers, needed } = this.#electorate();
    const ticks = Math.ceil(POSTPONED_TIMEOUT_FACTOR * this.#electionTicks);
    if (peers.length >= needed) this.#parts.node.step({ kind: 'postpone-election', ticks });
  }

  /** Forgets the loss of the leader. */
  stop(): void {
    this.#loss?.timer?.cancel();
    this.#loss = undefined;
  }

  /** True while no election has ended the term of the leader that was last heard from. */
  get #followsLeader(): boolean {
    return this.#leader !== NOBODY && this.#parts.node.term === this.#term;
  }

  get #logEnd(): LogEnd {
    const { node } = this.#parts;
    return { lastIndex: node.lastIndex, lastTerm: node.termAt(node.lastIndex) ?? 0 };
  }

  /**
   * Returns the other voters that can take part, and how many of them make a majority with this one. If the links to them
   * broke together with the leader's, the fault is probably the network's, and only silence counts.
   */
  #electorate(): { readonly peers: readonly NodeId[]; readonly needed: number } {
    const { node, network, stalls } = this.#parts;
    const { voters } = node.status().confState;
    const closedAt = this.#loss?.closedAt;
    const takesPart = (id: NodeId): boolean =>
      id !== node.id &&
      id !== this.#leader &&
      network.failover?.routeTo(id) === 'bound' &&
      (closedAt === undefined || (network.connectedSince(id) ?? closedAt) < closedAt);
    const canVote = voters.includes(node.id) && stalls.canSaveVote;
    const peers = canVote ? voters.filter(takesPart) : [];
    const needed = Math.max(1, Math.floor(voters.length / 2));
    assert(2 * (needed + 1) > voters.length, 'the needed voters and this one are a majority');
    return { peers, needed };
  }

  #report(): void {
    const { node, network } = this.#parts;
    for (const to of this.#electorate().peers)
      network.failover?.notify({ kind: 'leader-lost', from: node.id, to, term: this.#term, ...this.#logEnd });
    this.#decide(false);
  }

  #decide(hasWaited: boolean): void {
    const { node, clock, advance } = this.#parts;
    const { electionMs, heartbeatMs } = this.#options;
    const loss = this.#loss;
    if (loss === undefined || this.#hasChosen || !this.#followsLeader) return;
    const { peers, needed } = this.#electorate();
    const reports = peers.flatMap((id) => {
      const report = this.#reports.get(id);
      return report?.notice.term === this.#term && clock.now() - report.at < electionMs
        ? [report.notice]
        : [];
    });
    if (reports.length < needed) return;
    const own = this.#logEnd;
    const isBetter = (other: LeaderLostNotice): boolean =>
      (compareLogs(other, own) || (other.from < node.id ? 1 : -1)) > 0;
    if (reports.some(isBetter)) return;
    if (hasWaited || reports.length === peers.length) return this.#campaign(loss);
    loss.timer ??= clock.setTimer(STRAGGLER_HEARTBEATS * heartbeatMs, () => {
      loss.timer = undefined;
      advance(() => {
        assert(loss === this.#loss, 'the wait for other voters ends with its loss');
        this.#decide(true);
      });
    });
  }

  #campaign({ closedAt }: Loss): void {
    const { node, sink } = this.#parts;
    assert(!this.#hasChosen, 'a member chooses one candidate for each loss of its leader');
    this.#hasChosen = true;
    if (closedAt !== undefined) this.#expect();
    sink.log('info', 'a majority has lost the leader; starting an election', {
      'local-member-id': node.id,
      'leader-member-id': this.#leader,
      reason: closedAt === undefined ? 'the leader is silent' : 'the leader refuses connections',
    });
    node.step({ kind: 'campaign' });
  }

  #expect(): void {
    const closedAt = must(
      this.#loss?.closedAt,
      'only a refused connection begins an election before the timeout',
    );
    this.#expectedUntil = closedAt + this.#options.electionMs / 2;
  }
}
