/**
 * Hands requests to Raft once per event-loop iteration: all proposals as one batch, and all linearizable reads as one read index
 * request. A thousand clients therefore cost Raft and the disk little more than one.
 */
import type { Clock } from '../../base/platform/index.js';
import { NOBODY, type RaftNode } from '../../raft/index.js';
import type { AbandonedRequests } from './abandoned-requests.js';
import type { BatchTimes, Periods } from './batch-times.js';
import type { ProposalRetries } from './failover/proposal-retries.js';
import type { LogWriter } from './log/log-writer.js';
import type { StateMaintenance } from './maintenance/state-maintenance.js';
import type { Reconfiguration } from './membership/reconfiguration.js';
import type { Proposals } from './proposals.js';
import type { ReadBarrier } from './read-barrier.js';

export interface RequestBatcherParts {
  readonly node: RaftNode;
  readonly clock: Clock;
  readonly proposals: Proposals;
  readonly abandoned: AbandonedRequests;
  readonly retries: ProposalRetries | undefined;
  readonly reads: ReadBarrier;
  readonly reconfiguration: Reconfiguration;
  readonly writer: LogWriter;
  readonly maintenance: StateMaintenance;
  readonly times: BatchTimes;
  /** Runs the work unless the member has stopped, and fails the member if it throws. */
  failOnThrow(work: () => void): void;
  /** Carries out Raft's updates. */
  process(): void;
}

export class RequestBatcher {
  readonly #parts: RequestBatcherParts;
  #isScheduled = false;
  #isUrgent = false;
  #waitsForMaintenance = false;
  /** Why the leader holds proposals back, unless it is for its log. */
  #hold: Periods | undefined;

  constructor(parts: RequestBatcherParts) {
    this.#parts = parts;
  }

  /** Flushes after the input of the current event-loop iteration has been read. */
  schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#parts.clock.defer(this.#run);
  }

  /** Like {@link schedule}, for the entries of leases. Renewals may wait for those, so no maintenance holds them back. */
  hurry(): void {
    this.#isUrgent = true;
    this.schedule();
  }

  noteProgress(): void {
    if (this.#waitsForMaintenance) this.schedule();
  }

  /** Flushes now, unless a flush is scheduled already. */
  flushIfIdle(): void {
    if (!this.#isScheduled) this.#parts.failOnThrow(this.#flush);
  }

  readonly #run = (): void => {
    this.#isScheduled = false;
    this.#parts.failOnThrow(this.#flush);
  };

  readonly #retry = (): void => this.#parts.failOnThrow(this.#flush);

  readonly #flush = (): void => this.flush();

  /** Hands the queued reads and proposals to Raft now. */
  flush(): void {
    this.#askForReads();
    if (this.#mayPropose()) this.#propose();
    else this.#noteHold(this.#waitsForBackend() ? this.#parts.times.backendWaits : undefined);
    if (this.#waitsForMaintenance) this.#proposeAhead();
    if (this.#parts.node.hasUpdate()) this.#parts.process();
  }

  #propose(): void {
    const { node, clock, proposals, abandoned, retries, reconfiguration, times } = this.#parts;
    const route = retries?.route() ?? 'unbound';
    if (route === 'wait') return this.#relay();
    const now = clock.now();
    if (!abandoned.isCaughtUp(now, this.#retry)) return;
    const isBound = route === 'bound';
    const batch = proposals.takeBatch(node.role === 'leader' ? node.term : 0);
    proposals.dropAbandoned(batch, abandoned, now);
    // No log write or response follows an empty batch, so nothing else would flush the rest.
    if (batch.length === 0 && proposals.queuedCount > 0) this.schedule();
    const entries = reconfiguration.judge(batch);
    // A rejected batch had no effect, so it waits here for a leader or until Raft accepts proposals again.
    const result = node.step({ kind: 'propose', entries, isBound });
    if (result === 'ok') retries?.noteSent(batch, isBound);
    else proposals.putBack(batch);
    if (result === 'ok') this.#isUrgent = false;
    if (result === 'transferring') this.#noteHold(times.transfers);
    else this.#noteHold(result === 'ok' ? undefined : times.quorumWaits);
  }

  #proposeAhead(): void {
    const { node, proposals } = this.#parts;
    const entries = proposals.takeAhead(node.term);
    if (entries.length > 0 && node.step({ kind: 'propose', entries }) !== 'ok') proposals.putBack(entries);
  }

  #noteHold(hold: Periods | undefined): void {
    if (hold === this.#hold) return;
    this.#hold?.set(false, this.#parts.clock);
    this.#hold = hold;
    hold?.set(true, this.#parts.clock);
  }

  #waitsForBackend(): boolean {
    const { node, proposals, writer, maintenance } = this.#parts;
    return (
      proposals.queuedCount > 0 &&
      node.role === 'leader' &&
      !writer.busy &&
      (maintenance.isBehind || this.#waitsForMaintenance)
    );
  }

  #relay(): void {
    const { node, clock, proposals, reconfiguration } = this.#parts;
    proposals.dropStale(clock.now());
    const batch = proposals.takeRelayed();
    if (batch.length > 0 && node.step({ kind: 'propose', entries: reconfiguration.judge(batch) }) !== 'ok')
      proposals.putBack(batch);
  }

  /** A leader collects the proposals that arrive during a log write for the next write. A follower need not wait. */
  #mayPropose(): boolean {
    const { node, proposals, writer, maintenance } = this.#parts;
    this.#waitsForMaintenance = false;
    if (proposals.queuedCount === 0 || node.leader === NOBODY) return false;
    if (node.role !== 'leader') return true;
    if (writer.busy || maintenance.isBehind) return false;
    this.#waitsForMaintenance = maintenance.holdsProposals(this.#isUrgent);
    return !this.#waitsForMaintenance;
  }

  #askForReads(): void {
    const { node, reads, clock } = this.#parts;
    if (reads.isIdle || node.leader === NOBODY) return;
    const context = reads.nextContext(clock.now());
    if (context === undefined) return;
    if (node.step({ kind: 'read-index', context }) !== 'ok') reads.drop(context);
  }
}
