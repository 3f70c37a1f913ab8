/** Comparing terms, before anything else is done with a message (thesis figure 3.1, "rules for servers"). */
import type { RaftCore } from './core.ts';
import { NOBODY } from './entry.ts';
import type { Message } from './message.ts';
import { rejectVote } from './receive/vote.ts';
import { becomeFollower } from './roles/transition.ts';

type TermMessage = Extract<Message, { term: number }>;

const isFromLeader = (message: Message): boolean =>
  message.kind === 'append' || message.kind === 'heartbeat' || message.kind === 'snapshot';

/**
 * A voter that hears from a leader ignores vote requests; otherwise a partitioned node could depose it
 * (thesis 4.2.3).
 */
function leaseForbids(raft: RaftCore, message: TermMessage): boolean {
  if (message.kind !== 'vote' && message.kind !== 'pre-vote') return false;
  const inLease =
    raft.config.checkQuorum && raft.leader !== NOBODY && raft.electionElapsed < raft.config.electionTicks;
  if (!inLease || message.transfer) return false;
  raft.trace?.({
    kind: 'vote-ignored',
    id: raft.id,
    term: raft.term,
    preVote: message.kind === 'pre-vote',
    from: message.from,
    last: raft.log.lastPosition(),
    vote: raft.vote,
    candidateLast: { index: message.lastIndex, term: message.lastTerm },
    ticksLeft: raft.config.electionTicks - raft.electionElapsed,
  });
  return true;
}

function receiveHigher(raft: RaftCore, message: TermMessage): boolean {
  if (leaseForbids(raft, message)) return false;
  // A pre-vote only asks, and granting one answers with the term that was asked about.
  if (message.kind === 'pre-vote') return true;
  if (message.kind === 'pre-vote-response' && !message.reject) return true;
  const { kind, from } = message;
  raft.trace?.({
    kind: 'term-higher',
    id: raft.id,
    term: raft.term,
    message: kind,
    from,
    messageTerm: message.term,
  });
  becomeFollower(raft, message.term, isFromLeader(message) ? from : NOBODY, 'higher-term');
  return true;
}

/**
 * A message from an old term has no effect, but may need a response. A deposed leader must learn our term: we
 * cannot follow it, and with pre-vote or check-quorum no other message would carry the term. The same holds
 * for a node that cannot campaign, such as a voter that has become a learner.
 */
function receiveLower(raft: RaftCore, message: TermMessage): void {
  const { id, term, config } = raft;
  const { kind, from } = message;
  const isOnlyWay = config.checkQuorum || config.preVote || !raft.promotable;
  if (isOnlyWay && (kind === 'heartbeat' || kind === 'append')) {
    raft.sendAfterAppend({
      kind: 'append-response',
      from: id,
      to: from,
      term,
      index: 0,
      reject: false,
      hintIndex: 0,
      hintTerm: 0,
    });
  } else if (message.kind === 'pre-vote') {
    raft.trace?.({
      kind: 'vote-answered',
      id,
      term,
      preVote: true,
      from,
      granted: false,
      reason: 'term-old',
      last: raft.log.lastPosition(),
      vote: raft.vote,
      candidateLast: { index: message.lastIndex, term: message.lastTerm },
      requestTerm: message.term,
    });
    rejectVote(raft, message);
  } else {
    raft.trace?.({ kind: 'term-lower', id, term, message: kind, from, messageTerm: message.term });
  }
}

/** Advances our term to the message's. Returns false if the message needs no further handling. */
export function compareTerms(raft: RaftCore, message: Message): boolean {
  if (!('term' in message)) return true;
  if (message.term > raft.term) return receiveHigher(raft, message);
  if (message.term === raft.term) return true;
  receiveLower(raft, message);
  return false;
}
