import { must } from '../../base/stdx/index.ts';
import type { RaftCore } from '../core.ts';
import { countVote } from '../election.ts';
import type { VoteResponseMessage } from '../message.ts';

/**
 * A response counts only in the kind of campaign that requested it, so a candidate ignores late pre-votes.
 */
export function receiveVoteResponse(raft: RaftCore, message: VoteResponseMessage): void {
  const expected = raft.role === 'pre-candidate' ? 'pre-vote-response' : 'vote-response';
  if (message.kind === expected) countVote(raft, message.from, !message.reject);
}

/**
 * Learns from a rejection that what our log shares with the sender's is committed: an entry of that index and term is the
 * same in both, and so is all before it. True of any term, so this comes before terms are compared.
 */
export function learnCommit(raft: RaftCore, message: VoteResponseMessage): void {
  if (raft.isLeader) return;
  if (message.commitIndex < raft.log.committed) return shareCommit(raft, message);
  if (message.commitIndex === raft.log.committed) return;
  if (!raft.log.matches({ index: message.commitIndex, term: message.commitTerm })) return;
  raft.log.commitTo(message.commitIndex);
  const { id, term } = raft;
  raft.trace?.({ kind: 'commit-learnt', id, term, from: message.from, index: message.commitIndex });
}

/**
 * A node that is not a voter in its own configuration may have the longer log and be the only one that can
 * win, by a promotion that it does not know to be committed. A response gives it that commit index, since
 * nodes of any version accept nothing else from a candidate.
 */
function shareCommit(raft: RaftCore, { from, reject, commitIndex }: VoteResponseMessage): void {
  if (!reject || commitIndex === 0) return;
  const { id, term, log } = raft;
  raft.sendAfterAppend({
    kind: 'vote-response',
    from: id,
    to: from,
    term,
    reject: true,
    commitIndex: log.committed,
    commitTerm: must(log.term(log.committed), 'the term of the committed entry is known'),
  });
}
