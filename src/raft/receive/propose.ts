import type { RaftCore } from '../core.ts';
import { NOBODY } from '../entry.ts';
import type { StepResult } from '../event.ts';
import { proposeAsLeader } from '../leader/proposals.ts';
import type { BatchSerial, ProposedEntry, ProposeMessage } from '../message.ts';

function drop(raft: RaftCore, reason: 'no-leader' | 'forwarding-disabled'): StepResult {
  raft.trace?.({ kind: 'proposal-dropped', id: raft.id, term: raft.term, reason });
  return reason;
}

/**
 * Takes proposals of this node or of a follower to the leader. A forwarded one may be lost on the way: its proposer
 * must have a time-out of its own.
 */
export function propose(
  raft: RaftCore,
  entries: readonly ProposedEntry[],
  isBound = false,
  serial?: BatchSerial,
): StepResult {
  if (entries.length === 0) return 'ok';
  if (raft.isLeader) return proposeAsLeader(raft, entries);
  if (raft.role !== 'follower' || raft.leader === NOBODY) return drop(raft, 'no-leader');
  if (raft.config.disableProposalForwarding) return drop(raft, 'forwarding-disabled');
  const { id: from, leader: to, term } = raft;
  if (!isBound) raft.send({ kind: 'propose', from, to, entries });
  else if (serial === undefined) raft.send({ kind: 'propose', from, to, entries, boundTerm: term });
  else raft.send({ kind: 'propose', from, to, entries, boundTerm: term, serial });
  return 'ok';
}

/**
 * The proposer of a bound proposal may propose it again in a later term, so this one must not be appended in a later
 * term as well.
 */
export function receivePropose(raft: RaftCore, { entries, boundTerm }: ProposeMessage): StepResult {
  if (boundTerm !== undefined && !(raft.isLeader && raft.term === boundTerm)) return 'other-term';
  return propose(raft, entries);
}
