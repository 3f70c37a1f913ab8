/** Creates the components of a member, and connects them. `member.ts` drives them. */

import type { NodeId } from '../../raft/index.ts';
import { AbandonedLocks } from './abandoned-locks.ts';
import { AbandonedRequests } from './abandoned-requests.ts';
import { Applier } from './applier.ts';
import { LeaderContact } from './away/leader-contact.ts';
import { TurningAway } from './away/turning-away.ts';
import { BatchTimes } from './batch-times.ts';
import { WriteDeadlines } from './deadlines/write-deadlines.ts';
import { Failover } from './failover/failover.ts';
import { FollowerPace } from './follower-pace.ts';
import { ForwardedProposals } from './forwarded-proposals.ts';
import { Handovers, type OwnState } from './handover/handovers.ts';
import { Leadership } from './leadership.ts';
import { LeaseKeeper } from './lease/lease-keeper.ts';
import { requestTimeoutFor } from './limits.ts';
import { LogWriter, type WriteOrder } from './log/log-writer.ts';
import { StorageGuard } from './log/storage-guard.ts';
import { StateMaintenance } from './maintenance/state-maintenance.ts';
import type { MemberOptions, MemberParts } from './member-parts.ts';
import { Publication } from './membership/publication.ts';
import { Reconfiguration } from './membership/reconfiguration.ts';
import { Roster } from './membership/roster.ts';
import { PeerIntake } from './peer-intake.ts';
import { NO_NETWORK, type PeerNetwork } from './peer-network.ts';
import { Proposals } from './proposals.ts';
import { ReadBarrier, type ReadContinuation } from './read-barrier.ts';
import { RequestBatcher } from './request-batcher.ts';
import { SnapshotExchange } from './snapshot/snapshot-exchange.ts';
import { DiskStalls } from './stall/disk-stalls.ts';
import { StalledLeader } from './stall/stalled-leader.ts';
import { Ticker } from './ticker.ts';
import { UpdateHandler } from './update-handler.ts';

/** What the components call in their member. */
export interface MemberCallbacks {
  readonly own: OwnState;
  isStopped(): boolean;
  readBarrier(read: ReadContinuation): void;
  fail(error: Error): void;
  /** Runs the work, and fails the member if it throws. */
  failOnThrow(work: () => void): void;
  /** Runs the work and then processes Raft's updates, unless the member has stopped. */
  advance(work: () => void): void;
  /** Carries out Raft's updates. */
  process(): void;
  tick(count: number, lateMs: number): void;
  onDurable(orders: readonly WriteOrder[], now: number): void;
  onLeader(leader: NodeId): void;
}

export class MemberWiring {
  readonly network: PeerNetwork;
  readonly times: BatchTimes;
  readonly proposals: Proposals;
  readonly forwarded: ForwardedProposals;
  readonly reads: ReadBarrier;
  readonly handovers: Handovers;
  readonly leadership: Leadership;
  readonly reconfiguration: Reconfiguration;
  readonly roster: Roster;
  readonly applier: Applier;
  readonly publication: Publication;
  readonly leases: LeaseKeeper;
  readonly storageChecks: StorageGuard;
  readonly writer: LogWriter;
  readonly maintenance: StateMaintenance;
  readonly snapshots: SnapshotExchange;
  readonly locks: AbandonedLocks;
  readonly failover: Failover | undefined;
  readonly abandoned: AbandonedRequests;
  readonly deadlines: WriteDeadlines;
  readonly stalls: DiskStalls;
  readonly contact: LeaderContact;
  readonly turningAway: TurningAway;
  readonly stalledLeader: StalledLeader;
  readonly pace: FollowerPace;
  readonly ticker: Ticker;
  readonly intake: PeerIntake;
  readonly updates: UpdateHandler;
  readonly batcher: RequestBatcher;

  constructor(options: MemberOptions, given: MemberParts, member: MemberCallbacks) {
    const { clock, counters, machine, memory, sink, protocol, events } = given;
    const { advance, fail, readBarrier } = member;
    const schedule = (): void => this.batcher.schedule();
    const random = (): number => Math.floor((given.random.float() * protocol.entries.requestIds) / 2);
    this.network = given.network ?? NO_NETWORK;
    this.times = new BatchTimes(clock, protocol.entries);
    this.proposals = this.#newProposals(random(), options, given);
    this.forwarded = new ForwardedProposals(counters.refusals, () => memory.plan.forwardedBytes);
    this.reads = new ReadBarrier(BigInt(random()) << 12n, counters, sink);
    const { network, times, proposals } = this;
    const base = { ...given, ...protocol, network, times, proposals, readBarrier, schedule, advance, fail };
    this.handovers = new Handovers(options, base, member.own);
    const parts = { ...base, handovers: this.handovers };
    this.leadership = new Leadership(options, parts, this.handovers);
    this.reconfiguration = new Reconfiguration(options, parts);
    this.roster = new Roster(options, clock, network, () => events.onRemoved());
    const mayRunAhead = (): boolean =>
      this.publication.isDone &&
      !member.isStopped() &&
      machine.protocol.usesEtcdFormat &&
      options.waitsForTimeouts !== true;
    this.applier = new Applier({ ...parts, mayRunAhead }, proposals, this.reconfiguration, options, () =>
      advance(() => this.updates.noteApplied(this.applier.resume())),
    );
    this.publication = new Publication(options, parts);
    this.leases = new LeaseKeeper(options, parts);
    this.storageChecks = new StorageGuard(options, parts);
    this.writer = new LogWriter({
      ...parts,
      onDurable: member.onDurable,
      onFailure: fail,
      onDiskFull: () => this.maintenance.noteLogDiskFull(),
    });
    this.maintenance = this.#newMaintenance(options, given, member);
    this.snapshots = new SnapshotExchange(options, { ...parts, maintenance: this.maintenance }, (event) =>
      advance(() => void given.node.step(event)),
    );
    this.locks = new AbandonedLocks(parts);
    this.stalls = new DiskStalls(options, { ...given, ...this });
    this.contact = new LeaderContact(options, {
      ...parts,
      reads: this.reads,
      sleptTicks: () => this.ticker.sleptTicks,
    });
    this.abandoned = new AbandonedRequests(clock, requestTimeoutFor(options.electionMs));
    this.deadlines = new WriteDeadlines(parts);
    if (options.waitsForTimeouts !== true) this.failover = new Failover(options, { ...parts, ...this });
    this.turningAway = this.#newTurningAway(options, given);
    this.stalledLeader = this.#newStalledLeader(options, given);
    this.pace = new FollowerPace(options, parts);
    this.ticker = this.#newTicker(options, given, member);
    const all = { ...parts, ...this, ...member, retries: this.failover?.retries };
    this.intake = new PeerIntake({
      ...all,
      comparison: this.storageChecks.comparison,
      defragmenter: this.maintenance.defragmenter,
      flushIfIdle: () => this.batcher.flushIfIdle(),
    });
    this.updates = new UpdateHandler(options, all);
    this.batcher = new RequestBatcher({
      ...all,
      failOnThrow: (work) => {
        if (!member.isStopped()) member.failOnThrow(work);
      },
    });
  }

  #newProposals(baseId: number, { electionMs }: MemberOptions, parts: MemberParts): Proposals {
    const { clock, counters, memory, protocol } = parts;
    const timesOutAt = (): number => clock.now() + requestTimeoutFor(electionMs);
    return new Proposals(baseId, protocol.entries, counters, () => memory.plan.queueBytes, timesOutAt);
  }

  #newMaintenance(options: MemberOptions, parts: MemberParts, member: MemberCallbacks): StateMaintenance {
    return new StateMaintenance(options, parts, {
      onProgress: () => this.batcher.noteProgress(),
      isReceivingSnapshot: () => this.snapshots.isReceiving,
      isDiskStalled: () => this.stalls.isStalled,
      followers: () => this.snapshots.followers(),
      announceReplicated: (to, index) => {
        const { id: from, term } = parts.node;
        parts.network?.failover?.notify({ kind: 'log-replicated', from, to, term, index });
      },
      onDurable: (index) => {
        this.snapshots.noteDurable(index);
        this.storageChecks.noteCommitted();
        this.batcher.schedule();
      },
      onFailure: member.fail,
    });
  }

  #newTurningAway({ electionMs }: MemberOptions, parts: MemberParts): TurningAway {
    const isMaintained = (): boolean =>
      this.snapshots.isReceiving || this.maintenance.defragmenter.holdsWrites;
    const isMixed = (): boolean =>
      parts.machine.cluster.list().some(({ id }) => parts.network?.failover?.letsCallsTimeOut?.(id));
    const isLearner = (): boolean => this.roster.isLearner;
    const expectsLeader = (): boolean => this.failover?.expectsLeader === true;
    return new TurningAway(electionMs, {
      ...parts,
      ...this,
      isMaintained,
      isMixed,
      isLearner,
      expectsLeader,
    });
  }

  #newStalledLeader({ electionMs }: MemberOptions, parts: MemberParts): StalledLeader {
    // A defragmentation delays the commits of a healthy disk for a second or two.
    const commitMsMax = (): number =>
      parts.counters.defragmentsUnderWay > 0 ? requestTimeoutFor(electionMs) / 2 : electionMs;
    const isBlocked = (): boolean =>
      this.applier.waitsForLog ||
      this.applier.waitsForRecord ||
      this.writer.isDiskFull ||
      this.snapshots.isWaiting ||
      this.maintenance.defragmenter.holdsWrites;
    return new StalledLeader(electionMs, { ...parts, ...this, isBlocked, commitMsMax });
  }

  #newTicker(options: MemberOptions, { clock, node, machine }: MemberParts, member: MemberCallbacks): Ticker {
    const { writer, reads, proposals, maintenance } = this;
    return new Ticker(options, {
      clock,
      stalls: this.times.stalls,
      abandoned: this.abandoned,
      isQuietAndAlone: () => maintenance.isTrickle && machine.cluster.list().length === 1,
      isQuietFollower: () =>
        node.role === 'follower' &&
        writer.isIdle &&
        reads.isIdle &&
        proposals.isIdle &&
        this.stalls.backendMs === 0,
      tick: (count, lateMs) => member.failOnThrow(() => member.tick(count, lateMs)),
    });
  }
}
