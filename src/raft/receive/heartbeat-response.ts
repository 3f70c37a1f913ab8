import type { RaftCore } from '../core.ts';
import { releaseConfirmedReads } from '../leader/reads.ts';
import { maybeSendAppend } from '../leader/replication.ts';
import type { HeartbeatResponseMessage } from '../message.ts';

/**
 * The follower is reachable, so lost appends may be resent. The response also counts toward its read round.
 */
export function receiveHeartbeatResponse(raft: RaftCore, message: HeartbeatResponseMessage): void {
  const from = raft.tracker.get(message.from);
  if (from === null) return;
  from.recentActive = true;
  if (from.probesDue > 0) {
    from.probesDue--;
    from.flowPaused = false;
    // With a full window this sends an empty append, whose response reveals what happened to the appends in
    // flight.
    if (from.match < raft.log.lastIndex() || from.state === 'probe') maybeSendAppend(raft, from, true);
  }
  if (message.readRound <= from.readRound || message.readRound > raft.reads.round) return;
  from.readRound = message.readRound;
  releaseConfirmedReads(raft);
}
