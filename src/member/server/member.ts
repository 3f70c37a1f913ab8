/**
 * One member: it connects Raft, the log, the state machine and the backend, and is what the API calls. Everything runs on one
 * thread. `member-wiring.ts` creates the components, `request-batcher.ts` feeds Raft, and `update-handler.ts` carries out what
 * Raft decides.
 */

import type { Clock, LogSink, PhaseRecorder } from '../../base/platform/index.ts';
import { assert, DamageError, encodeLossless } from '../../base/stdx/index.ts';
import {
  type Entry,
  type MemoryStorage,
  NOBODY,
  type NodeId,
  type RaftNode,
  type RaftStatus,
} from '../../raft/index.ts';
import { Reason, type Refusal, type RequestKind } from '../../rpc/wire/index.ts';
import type { Credentials } from '../../store/auth/index.ts';
import type { HeaderWriter, StateMachine } from '../../store/state-machine/index.ts';
import type { AbandonedLocks } from './abandoned-locks.ts';
import type { AbandonedRequests } from './abandoned-requests.ts';
import type { TurningAway } from './away/turning-away.ts';
import type { BatchTimes } from './batch-times.ts';
import type { MemberDescription } from './description.ts';
import type { Handovers } from './handover/handovers.ts';
import { ContradictionError, ReplacedError } from './incarnation/member-incarnation.ts';
import type { TransferContinuation } from './leadership.ts';
import type { LeaseKeeper } from './lease/lease-keeper.ts';
import { READ_RETRY_MS, requestTimeoutFor } from './limits.ts';
import type { WriteOrder } from './log/log-writer.ts';
import { countWrites } from './log/log-writes.ts';
import type { StorageGuard } from './log/storage-guard.ts';
import { WithdrawalError } from './maintenance/memory-shortage.ts';
import type { StateMaintenance } from './maintenance/state-maintenance.ts';
import type { MemberCounters } from './member-counters.ts';
import type { MemberEvents, MemberObserver, MemberOptions, MemberParts } from './member-parts.ts';
import { MemberWiring } from './member-wiring.ts';
import { beginsRestored } from './membership/publication.ts';
import type { Reconfiguration } from './membership/reconfiguration.ts';
import type { EntryFormat } from './protocol.ts';
import type { ReadContinuation } from './read-barrier.ts';
import { renewedWaiter } from './renewed-waiter.ts';
import { isTooLarge } from './request-limit.ts';
import type { SnapshotExchange } from './snapshot/snapshot-exchange.ts';
import { holdsNewestState, isSoleVoter } from './sole-voter.ts';
import type { DiskStalls } from './stall/disk-stalls.ts';
import type { Waiter } from './waiter.ts';

export type { MemberOptions, MemberParts } from './member-parts.ts';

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
  readonly snapshots: SnapshotExchange;
  readonly stalls: DiskStalls;
  readonly turningAway: TurningAway;
  readonly #node: RaftNode;
  readonly #log: MemoryStorage;
  readonly #format: EntryFormat;
  readonly #sink: LogSink;
  readonly #events: MemberEvents;
  readonly #parts: MemberWiring;
  #stopped = false;
  #failed = false;
  #stopping: Promise<void> | undefined;
  #readsAreLocal = false;

  constructor(options: MemberOptions, given: MemberParts) {
    this.options = options;
    this.counters = given.counters;
    this.machine = given.machine;
    this.header = given.header;
    this.clock = given.clock;
    this.#events = given.events;
    this.#node = given.node;
    this.#log = given.log;
    this.#format = given.protocol.entries;
    this.#sink = given.sink;
    const parts = new MemberWiring(options, given, {
      own: this,
      isStopped: () => this.#stopped,
      readBarrier: (read) => this.readBarrier(read),
      fail: (error) => this.fail(error),
      failOnThrow: (work) => this.#failOnThrow(work),
      advance: (work) => this.#advance(work),
      process: () => this.#process(),
      tick: (count, lateMs) => this.#tick(count, lateMs),
      onDurable: (orders, now) => this.#onDurable(orders, now),
      onLeader: (leader) => this.#noteLeader(leader),
    });
    this.#parts = parts;
    this.times = parts.times;
    this.reconfiguration = parts.reconfiguration;
    this.leases = parts.leases;
    this.locks = parts.locks;
    this.storageChecks = parts.storageChecks;
    this.maintenance = parts.maintenance;
    this.handovers = parts.handovers;
    this.abandoned = parts.abandoned;
    this.snapshots = parts.snapshots;
    this.stalls = parts.stalls;
    this.turningAway = parts.turningAway;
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
    return this.#parts.failover?.expectsLeader === true;
  }

  /** See {@link LeaderContact.leaderlessElections}. */
  get leaderlessElections(): number {
    return this.#parts.contact.leaderlessElections;
  }

  /** True while it holds new writes back, because it has not heard from its leader, or as the leader from a majority. */
  get isOutOfContact(): boolean {
    return this.#parts.contact.isOverdue;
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

  get hasUnappliedEntries(): boolean {
    return this.#node.lastIndex > this.machine.appliedIndex;
  }

  /** Counts the writes that the log has after `index`, committed or not. */
  writesAfter(index: number): number {
    const node = this.#node;
    const first = Math.max(index + 1, node.firstIndex);
    const entries = Array.from({ length: node.lastIndex + 1 - first }, (_, i) => node.entryAt(first + i)!);
    return countWrites(entries, this.#format);
  }

  /** True while the member is a learner, which serves almost no requests. */
  get isLearner(): boolean {
    return this.#parts.roster.isLearner;
  }

  /** True once it has published itself and serves clients. */
  get isReady(): boolean {
    return this.#parts.publication.isDone;
  }

  get isStopped(): boolean {
    return this.#stopped;
  }

  /**
   * The memory of the entries that the log keeps, of those that a leader has not applied or not appended yet, of relayed requests, and of the records
   * that a stalled disk has left beyond their own budget.
   */
  get logBytes(): number {
    const { maintenance, batcher, forwarded, storageChecks } = this.#parts;
    const recordBytes = Math.max(0, maintenance.backlogBytes - storageChecks.memory.plan.backlogBytes);
    return (
      maintenance.keptLogBytes +
      batcher.unappliedBytes +
      forwarded.bytes +
      (this.#parts.network.relayedBytes ?? 0) +
      (this.stalls.isStalled ? recordBytes : 0)
    );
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
    return this.#parts.intake.describe();
  }

  /** Registers the single observer of applied entries, and returns the applied entries that the log still has. */
  observe(observer: MemberObserver): readonly Entry[] {
    assert(this.#parts.applier.observer === undefined, 'there is only one observer');
    this.#parts.applier.observer = observer;
    const [first, last] = [this.#log.firstIndex(), this.machine.appliedIndex];
    assert(
      last <= this.#node.stableIndex,
      'the observer is registered before the state runs ahead of the log',
    );
    return first > last ? [] : this.#log.entries(first, last + 1, Number.POSITIVE_INFINITY);
  }

  /** Starts the member. Resolves when it has published itself and serves clients. */
  start(): Promise<void> {
    const ready = this.#parts.publication.done();
    this.#parts.network.start(this.#parts.intake);
    this.#parts.roster.update(this.machine.cluster);
    this.#failOnThrow(() => {
      this.#process();
      // A sole voter need not wait for its election timeout, because no other member could win.
      if (isSoleVoter(this.machine, this.options.memberId)) this.#node.step({ kind: 'campaign' });
      this.#process();
    });
    if (!this.#stopped) this.#parts.ticker.start();
    return ready;
  }

  /** For a simulation that has made the Raft node campaign. A quiet follower would notice only at its next tick. */
  wake(): void {
    if (this.#parts.ticker.isStarted) this.#parts.batcher.schedule();
  }

  /**
   * Replicates a request. The waiter gets the response after the request is applied locally, or else an error.
   * `body[start, end)` is copied before the call returns. It is read again only for a caller with a certificate.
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
    const answered = caller?.isRenewed ? renewedWaiter(this, kind, body, start, end, waiter, caller) : waiter;
    this.#parts.proposals.add(kind, body, start, end, answered, credentials);
    this.#parts.batcher.schedule();
  }

  /** True if a linearizable read may be answered from the local state right now, without a round of heartbeats. */
  get readsAreLocal(): boolean {
    return this.#readsAreLocal;
  }

  /** Calls back when a linearizable read may be answered from the local state. */
  readBarrier(read: ReadContinuation, phases?: PhaseRecorder): void {
    if (this.#stopped) return read(Reason.STOPPED);
    if (this.#readsAreLocal) return read(undefined);
    this.#parts.reads.add(read, this.clock.now(), phases);
    this.#parts.batcher.schedule();
  }

  /**
   * Like {@link readBarrier}, but also waits until this member's log has all that the read has seen. With `provesDisk`, the log
   * is written even if it has all that already, and a stalled backend is an error.
   */
  storedBarrier(done: ReadContinuation, provesDisk = false): void {
    const written = (): void => done(provesDisk && this.stalls.isStalled ? Reason.TIMEOUT : undefined);
    this.readBarrier((refusal) => {
      if (refusal !== undefined) done(refusal);
      else this.#parts.writer.whenWritten(written, provesDisk);
    });
  }

  /** Returns when the peer connected, on the member's clock, or undefined while it is disconnected. */
  connectedSince(peer: bigint): number | undefined {
    return this.#parts.network.connectedSince(peer);
  }

  /** Transfers leadership to `to` if this member leads. Calls back on completion or with an error. */
  transferLeadership(to: bigint, done: TransferContinuation): void {
    if (this.#stopped) return done(Reason.STOPPED);
    this.#failOnThrow(() => this.#parts.leadership.transfer(to, this.clock.now(), done));
    this.#parts.batcher.schedule();
  }

  /** Before a stop, a leader transfers leadership to the best successor, if there is one. */
  handOver(): Promise<void> {
    return new Promise((resolve) => {
      // The other members learn of the transfer later. Stay up to relay what they forward until then.
      const linger = (): void => void this.clock.setTimer(this.options.heartbeatMs, resolve);
      if (this.#stopped || !this.#parts.leadership.handOver(this.clock.now(), linger)) resolve();
      else this.#parts.batcher.schedule();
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
    if (!this.#failed) this.#failOnThrow(() => this.#parts.updates.noteApplied(this.#parts.applier.finish()));
    this.#quiesce();
    await this.#parts.writer.stop(!this.#failed);
    this.#parts.network.stop();
    this.#giveUp(Reason.STOPPED);
    await this.snapshots.stop();
    await this.maintenance.stop();
  }

  /** Stops accepting new work. */
  #quiesce(): void {
    this.#stopped = true;
    this.#parts.publication.giveUp();
    this.leases.stop();
    this.storageChecks.stop();
    this.#parts.roster.stop();
    this.#readsAreLocal = false;
    this.#parts.ticker.stop();
    this.#parts.failover?.stop();
    this.maintenance.quiesce();
  }

  #giveUp(refusal: Refusal): void {
    this.reconfiguration.stop(refusal);
    this.#parts.proposals.failAll(refusal);
    this.#parts.reads.failAll(refusal);
    this.#parts.leadership.failAll(refusal);
  }

  /** Handles a fatal error. The member stops rather than continue from an unknown state. */
  fail(error: Error): void {
    if (this.#failed) return;
    this.#failed = true;
    if (error instanceof DamageError || error instanceof WithdrawalError) this.#parts.leadership.abdicate();
    this.#quiesce();
    this.maintenance.abandon();
    this.#parts.network.stop();
    void this.snapshots.stop();
    void this.#parts.writer.stop();
    this.#giveUp(Reason.STOPPED);
    const isRecoverable = [DamageError, ContradictionError, ReplacedError, WithdrawalError].some(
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
    const { proposals, forwarded, reads, leadership, writer, batcher, failover } = this.#parts;
    for (let i = 0; i < count; i++) this.#node.step({ kind: 'tick' });
    const now = this.clock.now();
    this.abandoned.noteTick(now, lateMs);
    proposals.expire(now, this.requestTimeoutMs, (since) => leadership.timeoutReason(since));
    // A member that does not lead keeps them for about as long as a change of leader takes.
    forwarded.expire(now - (this.isLeader ? this.requestTimeoutMs : 2 * this.options.electionMs));
    reads.expire(now, this.requestTimeoutMs);
    reads.reask(now - READ_RETRY_MS);
    this.#parts.contact.tick(count);
    this.stalls.tick(now);
    this.#parts.stalledLeader.tick(now);
    this.turningAway.tick(now);
    leadership.tick(now, this.requestTimeoutMs);
    this.#parts.pace.tick(now);
    this.leases.tick(this.commitIndex, this.#node.lastIndex, this.#node.blockedReadRound);
    if (this.isReady) this.storageChecks.tick();
    writer.sealWhenIdle();
    if (this.#node.hasUpdate()) this.#process();
    failover?.tick(now, lateMs);
    batcher.flush();
  }

  /** Processes Raft's updates until none are left. */
  #process(): void {
    this.#parts.updates.drain();
    this.#readsAreLocal = !this.#stopped && holdsNewestState(this.#node, this.machine, this.options.memberId);
    // Once an entry of this term is applied, so is everything that earlier leaders committed.
    const isPrimary = this.isLeader && this.machine.appliedTerm === this.term;
    this.leases.update(isPrimary ? this.term : 0, this.leader);
    this.#parts.reads.release(this.machine.appliedIndex);
    this.#parts.batcher.noteProgress();
  }

  #onDurable(orders: readonly WriteOrder[], now: number): void {
    if (this.#failed) return;
    this.#failOnThrow(() => {
      this.#parts.updates.noteDurable(orders, now);
      this.#parts.publication.noteDurable();
      this.#process();
    });
  }

  #noteLeader(leader: NodeId): void {
    const now = this.clock.now();
    this.#parts.ticker.endRest();
    this.#parts.contact.noteLeader(leader);
    this.times.noteLeader(leader, this.options.memberId, this.#parts.ticker.heartbeatAt);
    // The leader that was asked for a read index may be gone.
    if (this.#parts.leadership.note(leader, now)) this.#parts.reads.reask(now);
    this.#parts.publication.noteLeader();
  }
}
