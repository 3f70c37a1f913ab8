/**
 * Carries out Raft's updates in the one order that is safe. A leader's appends may leave before its own write is durable. An
 * acknowledgement leaves only after the write that it covers. A snapshot replaces the state only after its marker is durable.
 * Committed entries may be applied before they are durable here, but the backend stores them only afterwards.
 */

import { assert } from '../../base/stdx/index.ts';
import {
  type AppendWork,
  decodeConfChange,
  type Entry,
  EntryKind,
  type Message,
  type NodeId,
  type Snapshot,
  type Update,
} from '../../raft/index.ts';
import type { Applier } from './applier.ts';
import type { BatchTimes } from './batch-times.ts';
import type { ProposalRetries } from './failover/proposal-retries.ts';
import type { FollowerPace } from './follower-pace.ts';
import { combineAcknowledgements } from './log/acknowledgements.ts';
import type { LogWriter, WriteOrder } from './log/log-writer.ts';
import type { StateMaintenance } from './maintenance/state-maintenance.ts';
import type { MemberOptions, MemberParts } from './member-parts.ts';
import type { Publication } from './membership/publication.ts';
import type { Roster } from './membership/roster.ts';
import type { PeerNetwork } from './peer-network.ts';
import type { Proposals } from './proposals.ts';
import type { ReadBarrier } from './read-barrier.ts';
import type { SnapshotExchange } from './snapshot/snapshot-exchange.ts';

export interface UpdateHandlerParts extends Pick<MemberParts, 'node' | 'log' | 'machine' | 'clock'> {
  readonly network: PeerNetwork;
  readonly writer: LogWriter;
  readonly applier: Applier;
  readonly proposals: Proposals;
  readonly reads: ReadBarrier;
  readonly times: BatchTimes;
  readonly retries: ProposalRetries | undefined;
  readonly snapshots: SnapshotExchange;
  readonly maintenance: StateMaintenance;
  readonly roster: Roster;
  readonly pace: Pick<FollowerPace, 'noteHeartbeat'>;
  readonly publication: Publication;
  /** Called when the leader or this member's role has changed. */
  onLeader(leader: NodeId): void;
  /** Hands the waiting requests to Raft after the pending input. */
  schedule(): void;
}

export class UpdateHandler {
  readonly #options: MemberOptions;
  readonly #parts: UpdateHandlerParts;
  /** An update that waits for the write of its commit index. No later update is taken meanwhile. */
  #held: { readonly update: Update; readonly order: WriteOrder } | undefined;

  constructor(options: MemberOptions, parts: UpdateHandlerParts) {
    this.#options = options;
    this.#parts = parts;
  }

  /** Carries out updates until Raft has none left. */
  drain(): void {
    const { node, machine } = this.#parts;
    // A leader whose majority needs a snapshot from it could not commit these entries, and so would never send one.
    const { ahead } = machine;
    if (ahead !== undefined) node.step({ kind: 'committed', index: ahead.index, term: ahead.term });
    this.#resumeAfterWrite();
    while (this.#held === undefined && node.hasUpdate()) {
      const update = node.takeUpdate();
      if (this.#removesLastPeer(update)) this.#hold(update);
      else this.#carryOut(update);
    }
    assert(machine.appliedIndex <= node.commitIndex, 'only committed entries are applied');
  }

  #resumeAfterWrite(): void {
    const { applier, maintenance } = this.#parts;
    maintenance.noteLogged();
    if (applier.waitsForLog) this.noteApplied(applier.resume());
  }

  /**
   * A member stops for good when it learns of its removal. If the only other voter then restarted without that commit
   * index, it would wait for the removed member's vote for ever.
   */
  #removesLastPeer({ hardState, committedEntries }: Update): boolean {
    const { node, machine } = this.#parts;
    if (hardState === null || node.role !== 'leader' || machine.confState.voters.length !== 2) return false;
    return committedEntries.some(
      ({ kind, data }) =>
        kind === EntryKind.CONF_CHANGE && decodeConfChange(kind, data).changes[0]!.type === 'remove',
    );
  }

  #hold(update: Update): void {
    const order = { hardState: update.hardState, entries: [], snapshot: null, append: null };
    this.#held = { update, order };
    this.#parts.writer.write(order);
  }

  /** Most lists of an update are empty, and in a quiet member's unoptimized code even an empty loop costs several calls. */
  #carryOut(update: Update): void {
    const { node, proposals, times } = this.#parts;
    if (update.softState !== null) this.#parts.onLeader(update.softState.leader);
    if (update.entries.length > 0 || update.hardState !== null || update.snapshot !== null)
      times.noteUpdate(update, node.role === 'leader', proposals.waitingCount > 0);
    if (update.entries.length > 0) this.#parts.maintenance.pacing.noteAppended(update.entries[0]!.index);
    if (update.messages.length > 0) for (const message of update.messages) this.#send(message);
    this.#order(update);
    if (update.readStates.length + update.readsDropped.length > 0) this.#settleReads(update);
    if (update.committedEntries.length > 0)
      this.noteApplied(this.#parts.applier.apply(update.committedEntries));
  }

  #settleReads({ readStates, readsDropped }: Update): void {
    const { reads, clock, schedule } = this.#parts;
    for (const { context, index } of readStates) reads.confirm(context, index, clock.now());
    // A dropped request waits for the next input or tick, because it might be dropped again at once.
    for (const context of readsDropped) reads.drop(context);
    // In a quiet cluster, nothing else would start the next round before the next heartbeat.
    if (readStates.length > 0 && reads.hasWaiting) schedule();
  }

  #send(message: Message): void {
    assert(message.to !== this.#options.memberId, 'a member sends no message to itself');
    if (message.kind === 'heartbeat') this.#parts.pace.noteHeartbeat(message);
    if (message.kind !== 'snapshot') return this.#parts.network.send(message);
    this.#parts.snapshots.send(message);
    this.#parts.maintenance.noteSnapshotWanted();
  }

  /** Sends the responses addressed to peers. Raft handles the one addressed to this member. */
  #sendOthers(messages: readonly Message[]): void {
    for (const message of messages) if (message.to !== this.#options.memberId) this.#send(message);
  }

  /**
   * Passes the durable part of an update to the log. Data that safety does not require on disk waits for the next
   * write. Its acknowledgement covers the earlier writes and is sent when the last of them is durable.
   */
  #order(update: Update): void {
    const { append, entries, hardState, snapshot } = update;
    if (snapshot !== null) {
      assert(snapshot.index > this.#parts.machine.appliedIndex, 'a snapshot moves the state forward');
      this.#parts.applier.abandon();
      this.#parts.retries?.noteSnapshot();
      this.#parts.snapshots.accept(snapshot);
      this.#parts.maintenance.noteReplacing(snapshot.index);
    }
    const isAcknowledging = append !== null && (append.responses.length > 0 || append.ack !== null);
    const mustWrite = update.mustSync || entries.length > 0 || snapshot !== null;
    if (mustWrite) {
      this.#parts.writer.write({ hardState, entries, snapshot, append });
      return;
    }
    if (hardState !== null) this.#parts.writer.setLazyHardState(hardState);
    if (append === null) return;
    if (isAcknowledging && this.#parts.writer.busy) this.#parts.writer.follow(append);
    else this.#acknowledge(append);
  }

  #acknowledge(append: AppendWork): void {
    if (append.responses.length > 0) this.#sendOthers(append.responses);
    this.#parts.node.step({ kind: 'persisted', append });
  }

  /** The log writer has made these writes durable. */
  noteDurable(orders: readonly WriteOrder[], now: number): void {
    const { node, log, times } = this.#parts;
    const works: AppendWork[] = [];
    for (const { hardState, entries, snapshot, append } of orders) {
      if (snapshot !== null) this.#install(snapshot);
      log.append(entries);
      if (hardState !== null) log.setHardState(hardState);
      // No later ack repeats that of a snapshot.
      if (append !== null && snapshot !== null) this.#acknowledge(append);
      else if (append !== null) works.push(append);
    }
    if (works.length > 0) this.#acknowledge(combineAcknowledgements(works));
    times.noteDurable(node.stableIndex, now);
    for (const { onWritten } of orders) onWritten?.();
    const held = this.#held;
    if (held === undefined || !orders.includes(held.order)) return;
    this.#held = undefined;
    this.#carryOut(held.update);
  }

  /** Switches the log and the state to the snapshot in one step, once its marker is durable. */
  #install(snapshot: Snapshot): void {
    this.#parts.log.installSnapshot(snapshot);
    this.#parts.snapshots.install();
    this.#parts.maintenance.noteReplaced(snapshot.index);
    this.#parts.roster.update(this.#parts.machine.cluster);
    this.#parts.publication.noteInstalled();
    this.#parts.retries?.noteApplied();
  }

  noteApplied(entries: readonly Entry[]): void {
    if (this.#parts.applier.takeMembershipChange()) this.#parts.roster.update(this.#parts.machine.cluster);
    const last = entries[entries.length - 1];
    if (last === undefined) return;
    assert(
      last.index === this.#parts.machine.appliedIndex,
      'Raft learns the index that the state has reached',
    );
    this.#parts.node.step({ kind: 'applied', index: last.index });
    this.#parts.times.noteApplied(last.index);
    this.#parts.maintenance.pacing.noteApplied(last.index);
    this.#parts.maintenance.noteApplied(entries);
    this.#parts.retries?.noteApplied();
  }
}
