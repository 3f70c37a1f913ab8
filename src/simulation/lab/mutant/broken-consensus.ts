/**
 * Mutants of consensus itself, put around the raft node that a member drives. Each changes the events that go into the node,
 * the updates that come out of it, or its state between two events; the product has no switch for any of these.
 */
import { type Message, NOBODY, type RaftCore, RaftNode } from '../../../raft/index.ts';
import type { NodeWrapper, WrappedNode } from '../../sim/index.ts';
import type { MutantName } from '../script/mutant-name.ts';

type Mutant = (core: RaftCore) => NodeWrapper;

/** Entries of earlier terms count as committed once a majority holds them (thesis 3.6.2 forbids it, figure 8). */
const commitOldTermByCount: Mutant = (core) => ({
  after() {
    if (!core.isLeader) return;
    const index = core.tracker.committedIndex();
    if (Number.isFinite(index)) core.log.commitTo(index);
  },
});

/** Term and log reach the disk, the vote does not. */
const voteNotPersisted: Mutant = () => ({
  update: (update) => ({ ...update, hardState: update.hardState && { ...update.hardState, vote: NOBODY } }),
});

/** Votes are given to candidates that lack entries of the voter (thesis 3.6.1 forbids it). */
const voteToShorterLog: Mutant = (core) => ({
  before(event) {
    if (event.kind !== 'receive') return event;
    const { message } = event;
    if (message.kind !== 'vote' && message.kind !== 'pre-vote') return event;
    const { index, term } = core.log.lastPosition();
    const lastIndex = Math.max(index, message.lastIndex);
    const lastTerm = Math.max(term, message.lastTerm);
    return { kind: 'receive', message: { ...message, lastIndex, lastTerm } };
  },
});

/** Each candidate of the present term gets the vote. */
const voteTwice: Mutant = (core) => {
  const granted = (message: Message): Message =>
    message.kind === 'vote-response' && message.reject && message.term === core.term
      ? { ...message, reject: false, commitIndex: 0, commitTerm: 0 }
      : message;
  return {
    update: (update) => ({
      ...update,
      messages: update.messages.map(granted),
      append: update.append && { ...update.append, responses: update.append.responses.map(granted) },
    }),
  };
};

/** A leader counts itself among those that hold an entry before its own write is durable. */
const leaderCountsItselfEarly: Mutant = (core) => ({
  after({ kind }) {
    if (core.isLeader && kind !== 'tick') core.tracker.get(core.id)?.acked(core.log.lastIndex());
  },
});

/** Entries on the leader's own disk count as committed. */
const commitWithoutMajority: Mutant = (core) => ({
  after() {
    if (core.isLeader) core.log.commitTo(core.log.unstable.offset - 1);
  },
});

/** A leader answers read indexes without asking whether it still leads (thesis 6.4, step 3). */
const readWithoutQuorum: Mutant = (core) => ({
  after() {
    const { reads, log } = core;
    if (!core.isLeader || !reads.hasWaiting) return;
    for (const { from, context } of reads.takeConfirmed(Number.POSITIVE_INFINITY, () => true)) {
      const index = log.committed;
      if (from === core.id) reads.states.push({ context, index });
      else core.send({ kind: 'read-index-response', from: core.id, to: from, context, index, reject: false });
    }
  },
});

/** A read does not wait until the state has reached its read index. */
const readBeforeApply: Mutant = () => ({
  update: (update) => ({
    ...update,
    readStates: update.readStates.map(({ context }) => ({ context, index: 0 })),
  }),
});

const MUTANTS: Partial<Record<MutantName, Mutant>> = {
  'commit-old-term-by-count': commitOldTermByCount,
  'vote-not-persisted': voteNotPersisted,
  'vote-to-shorter-log': voteToShorterLog,
  'vote-twice': voteTwice,
  'leader-counts-itself-early': leaderCountsItselfEarly,
  'commit-without-majority': commitWithoutMajority,
  'read-without-quorum': readWithoutQuorum,
  'read-before-apply': readBeforeApply,
};

/** Breaks the node of a member that is about to take part. */
export function breakConsensus(mutants: readonly MutantName[], node: WrappedNode): void {
  const core = RaftNode.coreOf(node);
  for (const name of mutants) {
    const mutant = MUTANTS[name];
    if (mutant !== undefined) node.wrap(mutant(core));
  }
}
