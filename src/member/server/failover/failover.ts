/** Keeps a failing leader from reaching the clients. This connects the three parts (docs/decisions/0017-failover.md). */
import type { Message } from '../../../raft/index.ts';
import type { AbandonedLocks } from '../abandoned-locks.ts';
import type { AbandonedRequests } from '../abandoned-requests.ts';
import type { Handovers } from '../handover/handovers.ts';
import type { MemberOptions, MemberParts } from '../member-parts.ts';
import type { ReadBarrier } from '../read-barrier.ts';
import { EarlyElection, type EarlyElectionParts } from './early-election.ts';
import type { FailoverReceiver, PeerNotice } from './failover-network.ts';
import { ProposalRetries, type ProposalRetriesParts } from './proposal-retries.ts';
import { SeenBatches } from './seen-batches.ts';
import { StarvedLeader } from './starved-leader.ts';

export type FailoverParts = EarlyElectionParts &
  ProposalRetriesParts &
  Pick<MemberParts, 'processor' | 'machine'> & {
    readonly handovers: Handovers;
    readonly locks: AbandonedLocks;
    readonly maintenance: { noteReplicated(index: number): void };
    readonly abandoned: AbandonedRequests;
    readonly reads: Pick<ReadBarrier, 'awaitsEntries' | 'askAgain'>;
  };

export class Failover implements FailoverReceiver {
  readonly retries: ProposalRetries;
  readonly seen = new SeenBatches();
  readonly heartbeatMs: number;
  readonly #parts: FailoverParts;
  readonly #election: EarlyElection | undefined;
  readonly #starved: StarvedLeader | undefined;

  constructor(options: MemberOptions, parts: FailoverParts) {
    const { processor } = parts;
    this.#parts = parts;
    this.heartbeatMs = options.heartbeatMs;
    this.retries = new ProposalRetries(options.electionMs, parts);
    // Without pre-vote, a needless campaign would depose the leader.
    this.#election = options.preVote === true ? new EarlyElection(options, parts) : undefined;
    this.#starved = processor && new StarvedLeader({ ...parts, processor });
  }

  get priority(): number {
    return this.#parts.handovers.priority;
  }

  /** See {@link EarlyElection.expectsLeader}. */
  get expectsLeader(): boolean {
    return this.#election?.expectsLeader === true;
  }

  /** Called before Raft sees the message. */
  noteMessage(message: Message): void {
    this.retries.noteMessage(message);
    this.#election?.noteMessage(message);
    this.#parts.handovers.noteMessage(message);
  }

  /** Called after Raft's ticks, `lateMs` after they were due. */
  tick(now: number, lateMs: number): void {
    this.retries.tick(now);
    this.#parts.network.failover?.checkLinks?.(lateMs);
    this.#election?.tick();
    if (this.#parts.machine.confState.voters.length > 1) this.#starved?.tick(lateMs);
    this.#parts.handovers.tick(now, this.#starved?.wasStarvedRecently === true);
  }

  stop(): void {
    this.#election?.stop();
    this.#starved?.stop();
  }

  notice(notice: PeerNotice): void {
    const { proposals, abandoned, clock, node } = this.#parts;
    this.#parts.advance(() => {
      if (notice.kind === 'leader-lost') this.#election?.noteReport(notice);
      else if (notice.kind === 'cpu-request') this.#starved?.respond(notice);
      else if (notice.kind === 'cpu-response') this.#starved?.noteResponse(notice);
      else if (notice.kind === 'health') this.#parts.handovers.noteHealth(notice);
      else if (notice.kind === 'lock-abandoned') this.#parts.locks.accept(notice.key, notice.createRevision);
      else if (notice.kind === 'write-dropped')
        proposals.failLate(notice.requestId, notice.term !== node.term, abandoned, clock.now());
      else if (notice.kind === 'log-replicated') this.#parts.maintenance.noteReplicated(notice.index);
      else this.#parts.handovers.noteHandover(notice);
    });
  }

  refused(peer: bigint, closedAt: number): void {
    this.#parts.advance(() => {
      if (peer === this.#parts.node.leader) this.retries.noteLeaderRefused();
      this.#election?.noteRefused(peer, closedAt);
    });
  }

  dueFrom(peer: bigint): 'nothing' | 'heartbeats' | 'entries' {
    const { node, reads } = this.#parts;
    if (node.role === 'leader') return 'heartbeats';
    if (peer !== node.leader) return 'nothing';
    return reads.awaitsEntries || this.retries.hasSent ? 'entries' : 'heartbeats';
  }

  reopened(peer: bigint, direction: 'to' | 'from'): void {
    const { node, reads, schedule } = this.#parts;
    if (node.role.endsWith('candidate'))
      this.#parts.advance(() => node.step({ kind: 'report-reconnected', peer }));
    if (peer !== node.leader) return;
    if (direction === 'to') this.retries.noteLoss();
    reads.askAgain();
    schedule();
  }

  rerouted(): void {
    if (this.#parts.proposals.queuedCount > 0) this.#parts.schedule();
  }
}
