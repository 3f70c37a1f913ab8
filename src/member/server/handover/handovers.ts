/**
 * Gathers what `policy.ts` needs, and starts the handovers that it decides. While all known priorities are equal, only a
 * stalled backend is reported, and the successor is the voter with the longest log among the rest.
 */
import type { Clock, LogSink } from '../../../base/platform/index.ts';
import {
  type Message,
  NOBODY,
  type NodeId,
  type ProgressStatus,
  type RaftNode,
} from '../../../raft/index.ts';
import type { StateMachine } from '../../../store/state-machine/index.ts';
import type { HandoverNotice, HealthNotice } from '../failover/failover-network.ts';
import type { MemoryBudget } from '../maintenance/memory-budget.ts';
import type { MemberCounters } from '../member-counters.ts';
import { isWithinReach, type PeerNetwork } from '../peer-network.ts';
import type { DiskStalls } from '../stall/disk-stalls.ts';
import { FollowerHealth, type FollowerHealthOptions } from './follower-health.ts';
import {
  ATTEMPT_WINDOW_MS,
  ATTEMPTS_MAX,
  DEFAULT_LEADER_PRIORITY,
  REVIEW_MS,
  STOPPING_MS,
} from './limits.ts';
import {
  type Arrival,
  type Decision,
  decideHandover,
  type HandoverReason,
  type Health,
  isChosen,
  type Motive,
  type StayReason,
} from './policy.ts';

export interface HandoverOptions extends FollowerHealthOptions {
  readonly leaderPriority?: number | undefined;
  readonly waitsForTimeouts?: boolean;
}

export interface HandoverParts {
  readonly node: RaftNode;
  readonly clock: Clock;
  readonly sink: LogSink;
  readonly network: PeerNetwork;
  readonly counters: MemberCounters;
  readonly machine: Pick<StateMachine, 'appliedIndex' | 'cluster' | 'confState'>;
  readonly memory: Pick<MemoryBudget, 'isFull'>;
}

/** What the member knows about itself. */
export interface OwnState {
  readonly isReady: boolean;
  readonly stalls: Pick<DiskStalls, 'logWriteMs' | 'isBackendStalled' | 'isMuchSlower'>;
}

export class Handovers {
  readonly priority: number;
  readonly #options: HandoverOptions;
  readonly #parts: HandoverParts;
  readonly #own: OwnState;
  #followers: FollowerHealth | undefined;
  /** The handover that this leader has in progress. */
  #begun: { readonly reason: HandoverReason; readonly to: NodeId } | undefined;
  /** The latest handover to this member that a leader has announced. */
  #announced: HandoverNotice | undefined;
  /** The transfer that has asked this member to lead in `term`. */
  #arrival: { by: NodeId; term: number; at: number; reason: HandoverReason | undefined } | undefined;
  /** The latest handovers for priority, by any leader, oldest first. */
  #attempts: readonly { readonly to: NodeId; readonly at: number }[] = [];
  #reviewedAt = Number.NEGATIVE_INFINITY;
  #stoppingAt = Number.NEGATIVE_INFINITY;
  /** The commit index at the last report. A follower that has not applied it by the next one is behind. */
  #dueIndex = 0;
  /** When each member last reported that it is behind. */
  readonly #behindAt = new Map<NodeId, number>();

  constructor(options: HandoverOptions, parts: HandoverParts, own: OwnState) {
    this.priority = options.leaderPriority ?? DEFAULT_LEADER_PRIORITY;
    this.#options = options;
    this.#parts = parts;
    this.#own = own;
  }

  /** The priorities of this member and of those that have connected to it. */
  get priorities(): ReadonlyMap<NodeId, number> {
    const { node, machine, network } = this.#parts;
    const known = new Map([[node.id, this.priority]]);
    if (this.#options.waitsForTimeouts === true) return known;
    for (const { id } of machine.cluster.list()) {
      const priority = id === node.id ? undefined : network.failover?.priorityOf(id);
      if (priority !== undefined) known.set(id, priority);
    }
    return known;
  }

  /** Why this member leads although a voter has a higher priority, if it does. */
  get stayReason(): StayReason | undefined {
    return this.#parts.node.role === 'leader' ? this.#decide('priority', () => true).stays : undefined;
  }

  /** True while a starved leader stays. */
  get isChosen(): boolean {
    return isChosen('starvation', this.#currentArrival);
  }

  /** Returns the best of the eligible voters, or NOBODY. By default, those within reach are eligible. */
  successor(motive: Motive, isEligible?: (follower: ProgressStatus) => boolean): NodeId {
    const { network } = this.#parts;
    return this.#decide(motive, isEligible ?? ((each) => isWithinReach(network, each))).to ?? NOBODY;
  }

  /** Starts a transfer. */
  begin(reason: HandoverReason, to: NodeId): void {
    this.announce(reason, to);
    this.#parts.node.step({ kind: 'transfer-leader', to });
  }

  /** Moves a transfer whose successor has lost its connection to a voter that has one. An operator's choice stays. */
  chooseAgain(): void {
    const { node, network } = this.#parts;
    if (this.#begun === undefined) return;
    const { reason, to } = this.#begun;
    if (reason === 'move-leader' || node.status().transferee !== to) this.#begun = undefined;
    else if (network.connectedSince(to) === undefined) {
      const next = this.successor(reason, ({ id }) => network.connectedSince(id) !== undefined);
      if (next !== NOBODY) this.begin(reason, next);
    }
  }

  /** Tells the log and the other members why the leadership is about to move. */
  announce(reason: HandoverReason, to: NodeId): void {
    const { node, sink, counters, network } = this.#parts;
    const { priorities } = this;
    const differ = differIn(priorities);
    this.#begun = { reason, to };
    counters.handovers.set(reason, (counters.handovers.get(reason) ?? 0) + 1);
    sink.log('info', 'handing over the leadership', {
      'local-member-id': node.id,
      'transferee-member-id': to,
      reason,
      ...(differ && { 'local-priority': this.priority, 'transferee-priority': priorities.get(to) }),
    });
    if (!differ) return;
    const notice = { kind: 'handover', from: node.id, term: node.term, reason, transferee: to } as const;
    for (const id of priorities.keys()) {
      if (id === node.id) this.noteHandover({ ...notice, to: id });
      else network.failover?.notify({ ...notice, to: id });
    }
  }

  /** An operator has asked the leader to move the leadership to itself. */
  noteConfirmed(): void {
    const { node, clock } = this.#parts;
    if (differIn(this.priorities))
      this.#arrival = { by: node.id, term: node.term, at: clock.now(), reason: 'move-leader' };
  }

  /** A follower reports this at once, because its leader may be about to stop too. */
  noteStopping(): void {
    const { node, clock } = this.#parts;
    this.#stoppingAt = clock.now();
    if (node.role !== 'leader' && differIn(this.priorities)) this.#report(this.#stoppingAt, false);
  }

  noteHandover(notice: HandoverNotice): void {
    const { node, clock } = this.#parts;
    if (notice.transferee === node.id) this.#announced = notice;
    if (notice.reason === 'priority')
      this.#attempts = [...this.#attempts, { to: notice.transferee, at: clock.now() }].slice(-ATTEMPTS_MAX);
  }

  noteHealth(notice: HealthNotice): void {
    const { clock, machine } = this.#parts;
    if (notice.term === this.#followers?.term) this.#followers.noteReport(notice, clock.now());
    if (notice.health !== 'behind') return;
    this.#behindAt.set(notice.from, clock.now());
    for (const id of this.#behindAt.keys())
      if (machine.cluster.get(id) === undefined) this.#behindAt.delete(id);
  }

  /**
   * False if the follower has reported since that time that it is behind, as it does at each tick while its backend is stalled.
   * One that cannot report, such as etcd, may always take over.
   */
  mayTakeOver(follower: NodeId, since = this.#parts.clock.now() - this.#options.electionMs / 2): boolean {
    return (this.#behindAt.get(follower) ?? Number.NEGATIVE_INFINITY) < since;
  }

  noteMessage(message: Message): void {
    const { clock } = this.#parts;
    if (message.kind === 'heartbeat-response') this.#followers?.noteHeard(message.from, clock.now());
    if (message.kind !== 'timeout-now') return;
    const reason = this.#announced?.term === message.term ? this.#announced.reason : undefined;
    this.#arrival = { by: message.from, term: message.term + 1, at: clock.now(), reason };
  }

  tick(now: number, isStarved: boolean): void {
    if (this.#own.stalls.isBackendStalled && this.#parts.node.role === 'follower')
      return this.#report(now, isStarved);
    if (now - this.#reviewedAt < REVIEW_MS) return;
    this.#reviewedAt = now;
    const differ = differIn(this.priorities);
    if (differ && this.#parts.node.role === 'leader') return this.#review(now);
    this.#followers = undefined;
    if (differ) this.#report(now, isStarved);
  }

  #review(now: number): void {
    const { node, network } = this.#parts;
    const { progress, commit, lastIndex, transferee } = node.status();
    if (this.#followers?.term !== node.term)
      this.#followers = new FollowerHealth(this.#options, node.term, lastIndex);
    const priorityOf = (id: NodeId): number | undefined =>
      network.connectedSince(id) === undefined ? undefined : network.failover?.priorityOf(id);
    const followers = progress
      .filter(({ id }) => id !== node.id)
      .map((each) => ({ ...each, priority: priorityOf(each.id) }));
    this.#followers.review(
      followers,
      { stalls: this.#own.stalls, connectedVoters: this.#connectedVoters },
      commit,
      now,
    );
    const to = transferee === NOBODY ? this.successor('priority') : NOBODY;
    if (to !== NOBODY) this.begin('priority', to);
  }

  #report(now: number, isStarved: boolean): void {
    const { node, network } = this.#parts;
    const health = this.#health(now, isStarved);
    this.#dueIndex = node.commitIndex;
    if (node.leader === NOBODY) return;
    const envelope = { from: node.id, to: node.leader, term: node.term };
    const attempts = this.#recentAttempts.length;
    const figures = { writeMs: this.#own.stalls.logWriteMs, connectedVoters: this.#connectedVoters };
    network.failover?.notify({ kind: 'health', ...envelope, health, attempts, ...figures });
  }

  #health(now: number, isStarved: boolean): Health {
    const { machine, memory } = this.#parts;
    if (now - this.#stoppingAt < STOPPING_MS) return 'stopping';
    if (!this.#own.isReady) return 'starting';
    if (machine.appliedIndex < this.#dueIndex || this.#own.stalls.isBackendStalled) return 'behind';
    if (isStarved) return 'starved';
    return memory.isFull ? 'low-memory' : 'healthy';
  }

  /** A detour does not count, because a leader that needs one fails with its relay. */
  get #connectedVoters(): number {
    const { node, machine, network } = this.#parts;
    const isConnected = (id: NodeId): boolean =>
      id !== node.id && network.connectedSince(id) !== undefined && network.relayTo?.(id) === undefined;
    return machine.confState.voters.filter(isConnected).length;
  }

  get #recentAttempts(): readonly { readonly to: NodeId; readonly ageMs: number }[] {
    const now = this.#parts.clock.now();
    const attempts = this.#attempts.map(({ to, at }) => ({ to, ageMs: now - at }));
    return attempts.filter(({ ageMs }) => ageMs <= ATTEMPT_WINDOW_MS);
  }

  get #currentArrival(): Arrival | undefined {
    const { node, clock, network } = this.#parts;
    if (this.#arrival?.term !== node.term) return undefined;
    const { by, at, reason } = this.#arrival;
    const hasPredecessor = (network.connectedSince(by) ?? Number.POSITIVE_INFINITY) <= at;
    return { reason, ageMs: clock.now() - at, hasPredecessor };
  }

  #decide(motive: Motive, isEligible: (follower: ProgressStatus) => boolean): Decision {
    const { node, clock, network } = this.#parts;
    const [now, priorities, attempts] = [clock.now(), this.priorities, this.#recentAttempts];
    // Without a review in this term nobody counts as healthy, so the longest log decides.
    const followers = this.#followers?.term === node.term ? this.#followers : undefined;
    const others = node.status().progress.filter(({ id }) => id !== node.id);
    const verdictOn = (id: NodeId) =>
      network.connectedSince(id) === undefined ? undefined : followers?.verdictOn(id, now);
    const candidates = others
      .filter((each) => !each.learner && isEligible(each))
      .map(({ id, match }) => ({
        ...{
          id,
          match,
          priority: priorities.get(id) ?? 0,
          isConnected: network.connectedSince(id) !== undefined,
          mayTakeOver: this.mayTakeOver(id),
        },
        ...(verdictOn(id) ?? { obstacle: 'unreachable' as const, healthyMs: 0 }),
        attemptAgesMs: attempts.filter(({ to }) => to === id).map(({ ageMs }) => ageMs),
      }));
    const isOlder = ({ id }: ProgressStatus): boolean =>
      followers?.isHeard(id, now) === true && network.failover?.routeTo(id) === 'unbound';
    return decideHandover({
      motive,
      priority: this.priority,
      candidates,
      arrival: this.#currentArrival,
      hasOlderMember: others.some(isOlder),
      attempts: Math.max(attempts.length, followers?.reportedAttempts(now) ?? 0),
    });
  }
}

function differIn(priorities: ReadonlyMap<NodeId, number>): boolean {
  return new Set(priorities.values()).size > 1;
}
