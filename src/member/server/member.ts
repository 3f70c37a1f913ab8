/**
 * One member: it connects Raft, the log, the state machine and the backend, and is what the API calls. Everything runs on one
 * thread. `request-batcher.ts` feeds Raft, and `update-handler.ts` carries out what Raft decides.
 */

import type { Clock, LogSink, PhaseRecorder } from '../../base/platform/index.js';
import { assert, DamageError, encodeLossless } from '../../base/stdx/index.js';
import {
  type Entry,
  type MemoryStorage,
  NOBODY,
  type NodeId,
  type RaftNode,
  type RaftStatus,
} from '../../raft/index.js';
import { Reason, type Refusal, type RequestKind } from '../../rpc/wire/index.js';
import type { Credentials } from '../../store/auth/index.js';
import type { HeaderWriter, StateMachine } from '../../store/state-machine/index.js';
import { AbandonedLocks } from './abandoned-locks.js';
import { AbandonedRequests } from './abandoned-requests.js';
import { Applier } from './applier.js';
import { BatchTimes } from './batch-times.js';
import type { MemberDescription } from './description.js';
import { Failover } from './failover/failover.js';
import { Handovers } from './handover/handovers.js';
import { ContradictionError } from './history/member-history.js';
import { Leadership, type TransferContinuation } from './leadership.js';
import { LeaseKeeper } from './lease/lease-keeper.js';
import { READ_RETRY_MS, requestTimeoutFor } from './limits.js';
import { LogWriter, type WriteOrder } from './log/log-writer.js';
import { StorageGuard } from './log/storage-guard.js';
import { WithdrawalError } from './maintenance/memory-shortage.js';
import { StateMaintenance } from './maintenance/state-maintenance.js';
import type { MemberCounters } from './member-counters.js';
import type { MemberEvents, MemberObserver, MemberOptions, MemberParts } from './member-parts.js';
import { beginsRestored, Publication } from './membership/publication.js';
import { Reconfiguration } from './membership/reconfiguration.js';
import { Roster } from './membership/roster.js';
import { PeerIntake, type PeerIntakeParts } from './peer-intake.js';
import { NO_NETWORK, type PeerNetwork } from './peer-network.js';
import { Proposals } from './proposals.js';
import { ReadBarrier, type ReadContinuation } from './read-barrier.js';
import { RequestBatcher } from './request-batcher.js';
import { isTooLarge } from './request-limit.js';
import { SnapshotExchange } from './snapshot/snapshot-exchange.js';
import { holdsNewestState, isSoleVoter } from './sole-voter.js';
import { Ticker } from './ticker.js';
import { UpdateHandler } from './update-handler.js';
import type { Waiter } from './waiter.js';

export type { MemberOptions, MemberParts } from './member-parts.js';

type SharedPart = 'network' | 'proposals' | 'readBarrier' | 'schedule';

export class Member {
  readonly options: MemberOptions;
  readonly machine: StateMachine;
  readonly header: HeaderWriter;
  readonly clock: Clock;
  readonly counters: MemberCounters;
  readonly times: BatchTimes;
  readonly reconfiguration: Reconfiguration;
  readonly leases: LeaseKeeper;
  readonly locks: AbandonedLocks;
  readonly storageChecks: StorageGuard;
  readonly maintenance: StateMaintenance;
  readonly handovers: Handovers;
  readonly abandoned: AbandonedRequests;
  readonly #node: RaftNode;
  readonly #log: MemoryStorage;
  readonly #sink: LogSink;
  readonly #proposals: Proposals;
  readonly #reads: ReadBarrier;
  readonly #writer: LogWriter;
  readonly snapshots: SnapshotExchange;
  readonly #network: PeerNetwork;
  readonly #leadership: Leadership;
  readonly #applier: Applier;
  readonly #publication: Publication;
  readonly #roster: Roster;
  readonly #intake: PeerIntake;
  readonly #updates: UpdateHandler;
  readonly #batcher: RequestBatcher;
  readonly #ticker: Ticker;
  readonly #failover: Failover | undefined;
  #stopped = false;
  #failed = false;
  #stopping: Promise<void> | undefined;
  #readsAreLocal = false;
  readonly #events: MemberEvents;

  constructor(options: MemberOptions, given: MemberParts) {
    this.times = new BatchTimes(given.clock, given.protocol.entries);
    const { times } = this;
    const parts = { ...given, ...given.protocol, times, network: given.network ?? NO_NETWORK };
    const { counters } = parts;
    this.options = options;
    this.counters = counters;
    this.machine = parts.machine;
    this.header = parts.header;
    this.clock = parts.clock;
    this.#events = parts.events;
    this.#node = parts.node;
    this.#log = parts.log;
    this.#sink = parts.sink;
    const random = (): number => Math.floor((parts.random.float() * parts.entries.requestIds) / 2);
    this.#proposals = new Proposals(random(), parts.entries, counters, () => parts.memory.plan.queueBytes);
    this.#reads = new ReadBarrier(BigInt(random()) << 12n, counters, parts.sink);
    this.#network = parts.network;
    this.handovers = new Handovers(options, parts, this);
    this.#leadership = new Leadership(options, parts, this.handovers);
    const [proposals, handovers] = [this.#proposals, this.handovers];
    const schedule = (): void => this.#batcher.schedule();
    const advance = (work: () => void): void => this.#advance(work);
    const readBarrier = (read: ReadContinuation): void => this.readBarrier(read);
    const shared = { ...parts, proposals, handovers, readBarrier, schedule };
    this.reconfiguration = new Reconfiguration(options, shared);
    this.#roster = new Roster(options, parts.clock, parts.network, () => parts.events.onRemoved());
    this.#applier = new Applier(parts, proposals, this.reconfiguration, options, () =>
      this.#advance(() => this.#updates.noteApplied(this.#applier.resume())),
    );
    this.#publication = new Publication(options, { ...parts, proposals, schedule });
    this.leases = new LeaseKeeper(options, { ...shared, schedule: () => this.#batcher.hurry() });
    const fail = (error: Error): void => this.fail(error);
    this.storageChecks = new StorageGuard(options, { ...parts, proposals, schedule, fail });
    const writer = new LogWriter({
      ...parts,
      onDurable: (orders, now) => this.#onDurable(orders, now),
      onFailure: fail,
    });
    this.#writer = writer;
    this.maintenance = new StateMaintenance(options, parts, {
      onProgress: () => this.#batcher.noteProgress(),
      isReceivingSnapshot: () => this.snapshots.isReceiving,
      followers: () => this.snapshots.followers(),
      onDurable: (index) => {
        this.snapshots.noteDurable(index);
        this.storageChecks.noteCommitted();
        schedule();
      },
      onFailure: fail,
    });
    this.snapshots = new SnapshotExchange(options, { ...parts, maintenance: this.maintenance }, (event) =>
      advance(() => void this.#node.step(event)),
    );
    this.locks = new AbandonedLocks({ ...shared, advance });
    if (options.waitsForTimeouts !== true)
      this.#failover = new Failover(options, { ...shared, writer, advance, locks: this.locks });
    this.abandoned = new AbandonedRequests(this.clock, this.requestTimeoutMs);
    this.#ticker = this.#newTicker();
    this.#intake = this.#newIntake(shared);
    this.#updates = this.#newUpdateHandler(parts);
    this.#batcher = this.#newBatcher();
  }

  #newIntake(parts: MemberParts & Pick<PeerIntakeParts, SharedPart>): PeerIntake {
    return new PeerIntake(this.options, {
      ...parts,
      comparison: this.storageChecks.comparison,
      reconfiguration: this.reconfiguration,
      snapshots: this.snapshots,
      defragmenter: this.maintenance.defragmenter,
      roster: this.#roster,
      leases: this.leases,
      isStopped: () => this.#stopped,
      failOnThrow: (work) => this.#failOnThrow(work),
      process: () => this.#process(),
      ticker: this.#ticker,
      failover: this.#failover,
      flushIfIdle: () => this.#batcher.flushIfIdle(),
    });
  }

  #newUpdateHandler(parts: MemberParts): UpdateHandler {
    return new UpdateHandler(this.options, {
      ...parts,
      network: this.#network,
      writer: this.#writer,
      applier: this.#applier,
      proposals: this.#proposals,
      times: this.times,
      reads: this.#reads,
      retries: this.#failover?.retries,
      snapshots: this.snapshots,
      maintenance: this.maintenance,
      roster: this.#roster,
      publication: this.#publication,
      onLeader: (leader) => this.#noteLeader(leader),
      schedule: () => this.#batcher.schedule(),
    });
  }

  #newBatcher(): RequestBatcher {
    return new RequestBatcher({
      node: this.#node,
      clock: this.clock,
      proposals: this.#proposals,
      reads: this.#reads,
      retries: this.#failover?.retries,
      abandoned: this.abandoned,
      reconfiguration: this.reconfiguration,
      writer: this.#writer,
      maintenance: this.maintenance,
      times: this.times,
      failOnThrow: (work) => {
        if (!this.#stopped) this.#failOnThrow(work);
      },
      process: () => this.#process(),
    });
  }

  #newTicker(): Ticker {
    return new Ticker(this.options, {
      clock: this.clock,
      stalls: this.times.stalls,
      abandoned: this.abandoned,
      isQuietAndAlone: () => this.maintenance.isTrickle && this.machine.cluster.list().length === 1,
      isQuietFollower: () =>
        this.#node.role === 'follower' && this.#writer.isIdle && this.#reads.isIdle && this.#proposals.isIdle,
      tick: (count, lateMs) => this.#failOnThrow(() => this.#tick(count, lateMs)),
    });
  }

  get requestTimeoutMs(): number {
    return requestTimeoutFor(this.options.electionMs);
  }

  get isLeader(): boolean {
    return this.#node.role === 'leader';
  }

  get hasLeader(): boolean {
    return this.#node.leader !== NOBODY;
  }

  /** True during an election that began before etcd would have missed its leader. */
  get expectsLeader(): boolean {
    return this.#failover?.expectsLeader === true;
  }

  get leader(): bigint {
    return this.#node.leader;
  }

  get term(): number {
    return this.#node.term;
  }

  get commitIndex(): number {
    return this.#node.commitIndex;
  }

  /** True while the member is a learner, which serves almost no requests. */
  get isLearner(): boolean {
    return this.#roster.isLearner;
  }

  /** True once it has published itself and serves clients. */
  get isReady(): boolean {
    return this.#publication.isDone;
  }

  get isStopped(): boolean {
    return this.#stopped;
  }

  /** How long the current write to the log has taken so far, or 0 if there is none. */
  get logStalledMs(): number {
    return this.#writer.stalledMs(this.clock.now());
  }

  /** True after a fatal error. The state may be inconsistent then, and nothing may be read from it. */
  get hasFailed(): boolean {
    return this.#failed;
  }

  raftStatus(): RaftStatus {
    return this.#node.status();
  }

  get beginsRestored(): boolean {
    return beginsRestored(this.#node);
  }

  /** Why this member cannot store the snapshot that it needs, if so. */
  get snapshotProblem(): string | undefined {
    return this.machine.appliedTerm === this.term && this.isReady ? undefined : this.snapshots.problem;
  }

  describe(): MemberDescription {
    return this.#intake.describe();
  }

  /** Registers the single observer of applied entries, and returns the applied entries that the log still has. */
  observe(observer: MemberObserver): readonly Entry[] {
    assert(this.#applier.observer === undefined, 'there is only one observer');
    this.#applier.observer = observer;
    const [first, last] = [this.#log.firstIndex(), this.machine.appliedIndex];
    return first > last ? [] : this.#log.entries(first, last + 1, Number.POSITIVE_INFINITY);
  }

  /** Starts the member. Resolves when it has published itself and serves clients. */
  start(): Promise<void> {
    const ready = this.#publication.done();
    this.#network.start(this.#intake);
    this.#roster.update(this.machine.cluster);
    this.#failOnThrow(() => {
      this.#process();
      // A sole voter need not wait for its election timeout, because no other member could win.
      if (isSoleVoter(this.machine, this.options.memberId)) this.#node.step({ kind: 'campaign' });
      this.#process();
    });
    if (!this.#stopped) this.#ticker.start();
    return ready;
  }

  /** For a simulation that has made the Raft node campaign. A quiet follower would notice only at its next tick. */
  wake(): void {
    if (this.#ticker.isStarted) this.#batcher.schedule();
  }

  /**
   * Replicates a request. The waiter gets the response after the request is applied locally, or else an error.
   * `body[start, end)` is copied before the call returns.
   */
  propose(
    kind: RequestKind,
    body: Uint8Array,
    start: number,
    end: number,
    waiter: Waiter,
    caller?: Credentials,
  ): void {
    if (this.#stopped) return waiter.finish(Reason.STOPPED.code, Reason.STOPPED.message);
    const credentials = caller && { username: encodeLossless(caller.user), authRevision: caller.revision };
    if (isTooLarge(kind, end - start, credentials, this.options.maxRequestBytes)) {
      return waiter.finish(Reason.TOO_LARGE.code, Reason.TOO_LARGE.message);
    }
    this.#proposals.add(kind, body, start, end, waiter, credentials);
    this.#batcher.schedule();
  }

  /** True if a linearizable read may be answered from the local state right now, without a round of heartbeats. */
  get readsAreLocal(): boolean {
    return this.#readsAreLocal;
  }

  /** Calls back when a linearizable read may be answered from the local state. */
  readBarrier(read: ReadContinuation, phases?: PhaseRecorder): void {
    if (this.#stopped) return read(Reason.STOPPED);
    if (this.#readsAreLocal) return read(undefined);
    this.#reads.add(read, this.clock.now(), phases);
    this.#batcher.schedule();
  }

  /** Returns when the peer connected, on the member's clock, or undefined while it is disconnected. */
  connectedSince(peer: bigint): number | undefined {
    return this.#network.connectedSince(peer);
  }

  /** Transfers leadership to `to` if this member leads. Calls back on completion or with an error. */
  transferLeadership(to: bigint, done: TransferContinuation): void {
    if (this.#stopped) return done(Reason.STOPPED);
    this.#failOnThrow(() => this.#leadership.transfer(to, this.clock.now(), done));
    this.#batcher.schedule();
  }

  /** Before a stop, a leader transfers leadership to the best successor, if there is one. */
  handOver(): Promise<void> {
    return new Promise((resolve) => {
      // The other members learn of the transfer later. Stay up to relay what they forward until then.
      const linger = (): void => void this.clock.setTimer(this.options.heartbeatMs, resolve);
      if (this.#stopped || !this.#leadership.handOver(this.clock.now(), linger)) resolve();
      else this.#batcher.schedule();
    });
  }

  /** Checks the invariants of the Raft node, for simulators. */
  assertInvariants(): void {
    this.#node.assertInvariants();
  }

  /** Finishes the work in progress and brings the backend up to date. The owner closes the files afterwards. */
  stop(): Promise<void> {
    this.#stopping ??= this.#finishAll();
    return this.#stopping;
  }

  async #finishAll(): Promise<void> {
    if (!this.#failed) this.#failOnThrow(() => this.#updates.noteApplied(this.#applier.finish()));
    this.#quiesce();
    await this.#writer.stop();
    this.#network.stop();
    this.#giveUp(Reason.STOPPED);
    await this.snapshots.stop();
    await this.maintenance.stop();
  }

  /** Stops accepting new work. */
  #quiesce(): void {
    this.#stopped = true;
    this.#publication.giveUp();
    this.leases.stop();
    this.storageChecks.stop();
    this.#roster.stop();
    this.#readsAreLocal = false;
    this.#ticker.stop();
    this.#failover?.stop();
    this.maintenance.quiesce();
  }

  #giveUp(refusal: Refusal): void {
    this.reconfiguration.stop(refusal);
    this.#proposals.failAll(refusal);
    this.#reads.failAll(refusal);
    this.#leadership.failAll(refusal);
  }

  /** Handles a fatal error. The member stops rather than continue from an unknown state. */
  fail(error: Error): void {
    if (this.#failed) return;
    this.#failed = true;
    if (error instanceof DamageError || error instanceof WithdrawalError) this.#leadership.abdicate();
    this.#quiesce();
    this.maintenance.abandon();
    this.#network.stop();
    void this.snapshots.stop();
    void this.#writer.stop();
    this.#giveUp(Reason.STOPPED);
    const isRecoverable = [DamageError, ContradictionError, WithdrawalError].some(
      (kind) => error instanceof kind,
    );
    this.#sink.log(isRecoverable ? 'error' : 'fatal', 'member stopped', { error: error.message });
    this.#events.onFatal(error);
  }

  /** Runs `work` and then processes Raft's updates, unless the member has stopped. */
  #advance(work: () => void): void {
    if (this.#stopped) return;
    this.#failOnThrow(() => {
      work();
      this.#process();
    });
  }

  #failOnThrow(work: () => void): void {
    try {
      work();
    } catch (error) {
      this.fail(error as Error);
    }
  }

  #tick(count: number, lateMs: number): void {
    for (let i = 0; i < count; i++) this.#node.step({ kind: 'tick' });
    const now = this.clock.now();
    this.abandoned.noteTick(now, lateMs);
    this.#proposals.expire(now, this.requestTimeoutMs, (since) => this.#leadership.timeoutReason(since));
    this.#reads.expire(now, this.requestTimeoutMs);
    this.#reads.reask(now - READ_RETRY_MS);
    this.#leadership.tick(now, this.requestTimeoutMs, this.#writer.stalledMs(now));
    this.leases.tick();
    if (this.isReady) this.storageChecks.tick();
    this.#writer.sealWhenIdle();
    if (this.#node.hasUpdate()) this.#process();
    this.#failover?.tick(now, count, lateMs);
    this.#batcher.flush();
  }

  /** Processes Raft's updates until none are left. */
  #process(): void {
    this.#updates.drain();
    this.#readsAreLocal = !this.#stopped && holdsNewestState(this.#node, this.machine, this.options.memberId);
    // Once an entry of this term is applied, so is everything that earlier leaders committed.
    const isPrimary = this.isLeader && this.machine.appliedTerm === this.term;
    this.leases.update(isPrimary ? this.term : 0, this.leader);
    this.#reads.release(this.machine.appliedIndex);
  }

  #onDurable(orders: readonly WriteOrder[], now: number): void {
    if (this.#failed) return;
    this.#failOnThrow(() => {
      this.#updates.noteDurable(orders, now);
      this.#publication.noteDurable();
      this.#process();
      // Schedule the requests that arrived during the write or in reaction to its responses.
      if (this.#proposals.queuedCount > 0) this.#batcher.schedule();
    });
  }

  #noteLeader(leader: NodeId): void {
    const now = this.clock.now();
    this.#ticker.endRest();
    this.times.noteLeader(leader, this.options.memberId, this.#ticker.heartbeatAt);
    // The leader that was asked for a read index may be gone.
    if (this.#leadership.note(leader, now)) this.#reads.reask(now);
    this.#publication.noteLeader();
  }
}
