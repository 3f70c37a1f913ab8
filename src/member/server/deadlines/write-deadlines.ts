/**
 * Carries the deadlines of writes to the leader, which appends none late (docs/decisions/0028-deadlines-of-writes.md). Within a
 * member every deadline is on its own clock, and in a message on the receiver's.
 */
import type { Clock } from '../../../base/platform/index.ts';
import type {
  BatchDeadlines,
  Message,
  NodeId,
  ProposeMessage,
  RaftNode,
  StepResult,
} from '../../../raft/index.ts';
import type { PeerNetwork } from '../peer-network.ts';
import type { QueuedProposal } from '../proposals.ts';
import { LeaderClock } from './leader-clock.ts';

export interface WriteDeadlinesParts {
  readonly node: Pick<RaftNode, 'id' | 'role' | 'leader' | 'term' | 'step'>;
  readonly clock: Pick<Clock, 'now'>;
  readonly network: Pick<PeerNetwork, 'failover'>;
}

const NO_DEADLINE = Number.POSITIVE_INFINITY;

export class WriteDeadlines {
  readonly #parts: WriteDeadlinesParts;
  /** The clocks of the present leader and of later ones, whose messages Raft has not seen yet. */
  readonly #clocks = new Map<NodeId, LeaderClock>();
  /** If this member has led in this term or before, it was with another clock. */
  readonly #startTerm: number;

  constructor(parts: WriteDeadlinesParts) {
    this.#parts = parts;
    this.#startTerm = parts.node.term;
  }

  /** Called for every message, even one that Raft does not get, because the next may have no timestamp. */
  noteMessage(message: Message): void {
    if ((message.kind !== 'heartbeat' && message.kind !== 'append') || message.timestamp === undefined)
      return;
    const { node, clock } = this.#parts;
    const { from, term, timestamp } = message;
    let known = this.#clocks.get(from);
    if (term < (known?.term ?? node.term)) return;
    if (known?.term !== term) {
      for (const [id, each] of this.#clocks) if (each.term < node.term) this.#clocks.delete(id);
      this.#clocks.set(from, (known = new LeaderClock(term)));
    }
    known.note(timestamp, clock.now());
  }

  /** Returns the deadlines with which this member's own writes are forwarded, or undefined if the leader takes none. */
  of(batch: readonly QueuedProposal[]): BatchDeadlines | undefined {
    const leader = this.#leaderClock;
    if (leader === undefined) return undefined;
    return {
      term: leader.term,
      times: batch.map(({ deadline = NO_DEADLINE }) => leader.timeAt(deadline)),
      requestIds: batch.map(({ requestId }) => requestId),
    };
  }

  /** True if the leader is another member, and drops the writes that reach it late. */
  get areHonoured(): boolean {
    return this.#leaderClock !== undefined;
  }

  /** Hands a forwarded batch to Raft, which appends or relays it, without the writes whose deadlines have passed. */
  passOn(message: ProposeMessage): StepResult {
    const { node, clock, network } = this.#parts;
    const { from: to, boundTerm, deadlines } = message;
    if (deadlines === undefined) return node.step({ kind: 'receive', message });
    const now = deadlines.term > this.#startTerm ? clock.now() : Number.MAX_VALUE;
    const { times } = deadlines;
    if (node.role === 'leader' && times.every((time) => now < time))
      return node.step({ kind: 'receive', message });
    const isInTime = (_: unknown, at: number): boolean => now < times[at]!;
    const leader = this.#leaderClock;
    const restated = leader && {
      term: leader.term,
      times: times.filter(isInTime).map((time) => leader.timeAt(time)),
      requestIds: deadlines.requestIds.filter(isInTime),
    };
    const entries = message.entries.filter(isInTime);
    const result = node.step({ kind: 'receive', message: { ...message, entries, deadlines: restated } });
    // Only a bound batch is sure to come from the member whose clients wait.
    if (result !== 'ok' || boundTerm === undefined) return result;
    for (const [at, requestId] of deadlines.requestIds.entries()) {
      if (!isInTime(requestId, at))
        network.failover?.notify({ kind: 'write-dropped', from: node.id, to, term: boundTerm, requestId });
    }
    return result;
  }

  get #leaderClock(): LeaderClock | undefined {
    const { leader, term } = this.#parts.node;
    const known = this.#clocks.get(leader);
    return known !== undefined && known.term >= term ? known : undefined;
  }
}
