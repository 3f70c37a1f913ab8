/**
 * A raft node as a function of events: {@link RaftNode.step} takes one event, {@link RaftNode.takeUpdate} says what must be
 * done because of all events so far. No clock, no input or output, no randomness but what the configuration injects.
 *
 * The state is in `core.ts`; the reactions are in `receive/`, one message a file, and chosen in `handlers.ts`; changes of
 * role in `roles/`; what a leader does in `leader/`; elections in `election.ts`.
 */
import { assert, unreachable } from '../base/stdx/index.ts';
import type { ConfChange } from './conf-change.ts';
import { encodeConfChange } from './confchange/codec.ts';
import type { RaftConfig } from './config.ts';
import { RaftCore } from './core.ts';
import { requestVoteAgain, startElection } from './election.ts';
import type { ConfState, Entry, NodeId } from './entry.ts';
import { EntryKind, NOBODY } from './entry.ts';
import type { RaftEvent, StepResult } from './event.ts';
import { handle } from './handlers.ts';
import { assertState } from './invariants.ts';
import type { LogStorage } from './log/storage.ts';
import type { Message } from './message.ts';
import { commitAnnounced } from './receive/announcement.ts';
import { forgetLeader } from './receive/forget-leader.ts';
import { propose, receivePropose } from './receive/propose.ts';
import { requestReadIndex } from './receive/read-index.ts';
import { reportSnapshot, reportUnreachable } from './receive/reports.ts';
import { transferLeader } from './receive/transfer-leader.ts';
import { learnCommit } from './receive/vote-response.ts';
import { applyConfChange } from './reconfigure.ts';
import { Reporter } from './reporter.ts';
import { becomeFollower } from './roles/transition.ts';
import type { RaftStatus } from './status.ts';
import { applied, persisted } from './storage-acks.ts';
import { compareTerms } from './terms.ts';
import { postponeElection, tick } from './tick.ts';
import type { AppendWork, Role, Update } from './update.ts';

/**
 * Requests go only to members, so a response from any other node is left over from an earlier configuration.
 */
function isResponse(message: Message): boolean {
  switch (message.kind) {
    case 'append-response':
    case 'vote-response':
    case 'pre-vote-response':
    case 'heartbeat-response':
    case 'read-index-response':
      return true;
    default:
      return false;
  }
}

export class RaftNode {
  readonly #raft: RaftCore;
  readonly #reporter: Reporter;

  /** Resumes from what `storage` holds, as a follower. */
  constructor(config: RaftConfig, storage: LogStorage) {
    const raft = new RaftCore(config, storage);
    const { id, term, log, tracker, vote } = raft;
    raft.trace?.({ kind: 'config-switched', id, term, confState: tracker.confState });
    becomeFollower(raft, term, NOBODY, 'started');
    assert(raft.vote === vote, 'a restart keeps the vote');
    raft.trace?.({
      kind: 'started',
      id,
      term,
      voters: tracker.confState.voters,
      commit: log.committed,
      applied: log.applied,
      last: log.lastPosition(),
    });
    assertState(raft);
    this.#raft = raft;
    this.#reporter = new Reporter(raft);
  }

  /** Exposes the internal state to simulators and visualisations. Changing it breaks raft's guarantees. */
  static coreOf(node: RaftNode): RaftCore {
    return node.#raft;
  }

  get id(): NodeId {
    return this.#raft.id;
  }

  get term(): number {
    return this.#raft.term;
  }

  get role(): Role {
    return this.#raft.role;
  }

  /** NOBODY while unknown. */
  get leader(): NodeId {
    return this.#raft.leader;
  }

  get commitIndex(): number {
    return this.#raft.log.committed;
  }

  /** Last index the state machine has reported as applied. */
  get appliedIndex(): number {
    return this.#raft.log.applied;
  }

  /** Last index of the log, durable or not. */
  get lastIndex(): number {
    return this.#raft.log.lastIndex();
  }

  /** See {@link RaftLog.stableIndex}. */
  get stableIndex(): number {
    return this.#raft.log.stableIndex;
  }

  /** The first index that the log still has. */
  get firstIndex(): number {
    return this.#raft.log.firstIndex();
  }

  /** The term of an entry, or of the one before the first. Null for any other index. */
  termAt(index: number): number | null {
    return this.#raft.log.term(index);
  }

  /** Undefined if the entry is compacted or beyond the end. */
  entryAt(index: number): Entry | undefined {
    return this.#raft.log.entriesFrom(index, 0)?.[0];
  }

  /** The entries after the last applied one, committed or not. */
  unapplied(): readonly Entry[] {
    const { log } = this.#raft;
    return log.entriesFrom(log.applied + 1, Number.POSITIVE_INFINITY) ?? [];
  }

  /** The payload that this leader has appended but not applied yet. */
  get unappliedBytes(): number {
    return this.#raft.uncommittedBytes;
  }

  /** True if this leader has as many appends in flight to the follower as it may. */
  isWindowFull(follower: NodeId): boolean {
    return this.#raft.tracker.get(follower)?.inflights.full === true;
  }

  /** The last entry that the follower has acknowledged to this leader. */
  matchOf(follower: NodeId): number {
    return this.#raft.tracker.get(follower)?.match ?? 0;
  }

  /** True once this leader has committed an entry of its term, and so knows all that is committed. */
  get committedInTerm(): boolean {
    return this.#raft.committedInTerm;
  }

  /** See {@link ReadQueue.blockedRound}. */
  get blockedReadRound(): number {
    return this.#raft.reads.blockedRound;
  }

  step(event: RaftEvent): StepResult {
    const raft = this.#raft;
    switch (event.kind) {
      case 'receive':
        return this.#receive(event.message);
      case 'propose':
        return propose(raft, event.entries, event.isBound, event.serial, event.deadlines);
      case 'propose-conf-change':
        return this.#proposeConfChange(event.change, event.v1);
      case 'read-index':
        return requestReadIndex(raft, event.context);
      case 'tick':
        tick(raft);
        return 'ok';
      case 'persisted':
        this.#persisted(event.append);
        return 'ok';
      case 'applied':
        applied(raft, event.index);
        return 'ok';
      case 'committed':
        if (raft.log.matches(event)) raft.log.commitTo(event.index);
        return 'ok';
      case 'campaign':
        startElection(raft, raft.config.preVote ? 'pre-vote' : 'vote');
        return 'ok';
      case 'transfer-leader':
        transferLeader(raft, event.to);
        return 'ok';
      case 'forget-leader':
        forgetLeader(raft);
        return 'ok';
      case 'postpone-election':
        postponeElection(raft, event.ticks);
        return 'ok';
      case 'allow-announcements':
        raft.announcesTo = event.followers;
        return 'ok';
      case 'report-unreachable':
        reportUnreachable(raft, event.peer);
        return 'ok';
      case 'report-reconnected':
        requestVoteAgain(raft, event.peer);
        return 'ok';
      case 'report-snapshot':
        reportSnapshot(raft, event.peer, event.ok);
        return 'ok';
      default:
        return unreachable(event);
    }
  }

  #receive(message: Message): StepResult {
    const raft = this.#raft;
    if (isResponse(message) && raft.tracker.get(message.from) === null) return 'unknown-peer';
    return this.#accept(message);
  }

  #accept(message: Message): StepResult {
    const raft = this.#raft;
    assert(message.to === raft.id, 'a message reaches whom it is addressed to');
    if (message.kind === 'propose') return receivePropose(raft, message);
    if (message.kind === 'vote-response' || message.kind === 'pre-vote-response') learnCommit(raft, message);
    if (compareTerms(raft, message)) handle(raft, message);
    return 'ok';
  }

  #proposeConfChange(change: ConfChange, v1: boolean): StepResult {
    const kind = v1 ? EntryKind.CONF_CHANGE : EntryKind.CONF_CHANGE_V2;
    return propose(this.#raft, [{ kind, data: encodeConfChange(change, v1) }]);
  }

  #persisted(append: AppendWork): void {
    for (const message of append.responses) if (message.to === this.#raft.id) this.#accept(message);
    if (append.ack !== null) persisted(this.#raft, append.ack);
    commitAnnounced(this.#raft);
  }

  /** True if {@link takeUpdate} would return any work. */
  hasUpdate(): boolean {
    return this.#reporter.hasUpdate();
  }

  /** The work to be done; it counts as accepted, and each part is handed out once. */
  takeUpdate(): Update {
    return this.#reporter.take();
  }

  /** Synchronous contract only: everything in the last update is durable and applied. */
  advance(): void {
    assert(!this.#raft.config.asyncStorageWrites, 'asynchronous writes are reported one by one');
    const { responses, ack, appliedIndex } = this.#reporter.takeCompletion();
    this.#persisted({ responses, ack });
    if (appliedIndex > 0) applied(this.#raft, appliedIndex);
  }

  /**
   * Switches to the configuration after `change`, a conf change entry that is being applied. Must be called for each
   * such entry, in order, before `applied` is stepped for its index. A change that was refused by the state machine is
   * passed as `auto` with one step for node 0n, which changes nothing.
   */
  applyConfChange(change: ConfChange): ConfState {
    return applyConfChange(this.#raft, change);
  }

  status(): RaftStatus {
    const { id, role, term, vote, leader, log, tracker, transferee } = this.#raft;
    return {
      id,
      role,
      term,
      vote,
      leader,
      commit: log.committed,
      applied: log.applied,
      lastIndex: log.lastIndex(),
      transferee,
      confState: tracker.confState,
      progress: role === 'leader' ? tracker.members.map((progress) => progress.status()) : [],
    };
  }

  /** Checks everything that always holds of one node; for simulators and tests, see `invariants.ts`. */
  assertInvariants(): void {
    assertState(this.#raft);
  }

  /** Overrides the election time-out until the next change of role or term. For tests and scripts. */
  setRandomizedElectionTicks(ticks: number): void {
    this.#raft.randomizedElectionTicks = ticks;
  }
}
