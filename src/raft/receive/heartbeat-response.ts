import type { RaftCore } from '../core.ts';
import { releaseConfirmedReads } from '../leader/reads.ts';
import { maybeSendAppend } from '../leader/replication.ts';
import type { HeartbeatResponseMessage } from '../message.ts';
import { acknowledge } from './append-response.ts';

/**
 * The follower is reachable, so lost appends may be resent. The response also counts toward its read round.
 */
export function receiveHeartbeatResponse(raft: RaftCore, message: HeartbeatResponseMessage): void {
  const from = raft.tracker.get(message.from);
  if (from === null) return;
  from.recentActive = true;
  const { readRound, durable } = message;
  from.reportsDurable = durable !== undefined;
  // The follower may have committed what it has, and its acknowledgement may be late or lost.
  if (durable !== undefined && durable > from.match && from.announced > raft.log.committed)
    acknowledge(raft, from, Math.min(durable, from.announced));
  if (from.probesDue > 0) {
    from.probesDue--;
    from.flowPaused = false;
    // With a full window this sends an empty append, whose response reveals what happened to the appends in
    // flight.
    if (from.match < raft.log.lastIndex() || from.state === 'probe') maybeSendAppend(raft, from, true);
  }
  if (readRound > raft.reads.round) return;
  if (readRound > from.readRound) from.readRound = readRound;
  if (durable !== undefined && readRound > from.reportedRound) from.reportedRound = readRound;
  releaseConfirmedReads(raft);
}
