import type { RaftCore } from '../core.ts';
import { NOBODY } from '../entry.ts';
import type { StepResult } from '../event.ts';
import { readAsLeader } from '../leader/reads.ts';
import type { ReadIndexMessage, ReadIndexResponseMessage } from '../message.ts';
import { refuseRead } from '../reads/respond.ts';
import { receiveAnnouncement } from './announcement.ts';

/** This node wants a read index: it confirms one as leader, or asks the leader (thesis 6.4). */
export function requestReadIndex(raft: RaftCore, context: bigint): StepResult {
  raft.reads.useContext(context);
  if (raft.reads.full) return 'reads-full';
  if (raft.isLeader) {
    readAsLeader(raft, raft.id, context);
    return 'ok';
  }
  if (raft.leader === NOBODY) return 'no-leader';
  raft.reads.forward(context);
  const { id: from, leader: to, term: askedInTerm } = raft;
  if (raft.config.savesRoundTrips === true) raft.send({ kind: 'read-index', from, to, context, askedInTerm });
  else raft.send({ kind: 'read-index', from, to, context });
  return 'ok';
}

/**
 * Handles a follower's read request. A node that is not the leader rejects it, since forwarding could loop.
 */
export function receiveReadIndex(raft: RaftCore, message: ReadIndexMessage): void {
  if (!raft.isLeader || raft.reads.full) refuseRead(raft, message.from, message.context);
  else readAsLeader(raft, message.from, message.context, message.askedInTerm);
}

/**
 * The read uses a tentative index once this node has committed it. That may need a slow disk, so the node also asks for a round
 * of heartbeats, which needs none.
 */
function receiveTentative(
  raft: RaftCore,
  { from, context, index, tentativeInTerm }: ReadIndexResponseMessage,
): void {
  if (tentativeInTerm !== raft.term || from !== raft.leader) return;
  receiveAnnouncement(raft, index);
  raft.reads.holdTentative(context, index);
  raft.reads.releaseTentative(raft.log.committed);
  if (index > raft.log.committed) raft.send({ kind: 'read-index', from: raft.id, to: from, context });
}

/** A response counts only once, and only while the read is still waiting. */
export function receiveReadIndexResponse(raft: RaftCore, message: ReadIndexResponseMessage): void {
  if (message.tentativeInTerm !== undefined) return receiveTentative(raft, message);
  const { context, index } = message;
  if (!raft.reads.takeForwarded(context)) return;
  if (message.reject) raft.reads.dropped.push(context);
  else raft.reads.states.push({ context, index });
}
