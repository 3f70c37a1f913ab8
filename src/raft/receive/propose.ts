import type { RaftCore } from '../core.ts';
import { NOBODY } from '../entry.ts';
import type { StepResult } from '../event.ts';
import { proposeAsLeader } from '../leader/proposals.ts';
import type { BatchDeadlines, BatchSerial, ProposedEntry, ProposeMessage } from '../message.ts';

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
  deadlines?: BatchDeadlines,
): StepResult {
  if (entries.length === 0) return 'ok';
  if (raft.isLeader) return proposeAsLeader(raft, entries);
  if (raft.role !== 'follower' || raft.leader === NOBODY) return drop(raft, 'no-leader');
  if (raft.config.disableProposalForwarding) return drop(raft, 'forwarding-disabled');
  const { id: from, leader: to, term } = raft;
  const message: { -readonly [K in keyof ProposeMessage]: ProposeMessage[K] } = {
    kind: 'propose',
    from,
    to,
    entries,
  };
  if (isBound) message.boundTerm = term;
  if (isBound && serial !== undefined) message.serial = serial;
  if (deadlines !== undefined) message.deadlines = deadlines;
  raft.send(message);
  return 'ok';
}

/**
 * The proposer of a bound proposal may propose it again in a later term, so this one must not be appended in a later
 * term as well.
 */
export function receivePropose(
  raft: RaftCore,
  { from, entries, boundTerm, deadlines }: ProposeMessage,
): StepResult {
  if (boundTerm !== undefined && !(raft.isLeader && raft.term === boundTerm)) return 'other-term';
  const result = propose(raft, entries, false, undefined, deadlines);
  const sender = raft.isLeader && result === 'ok' ? raft.tracker.get(from) : null;
  if (sender !== null) sender.forwarded = raft.log.lastIndex();
  return result;
}
