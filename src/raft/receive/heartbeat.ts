import type { RaftCore } from '../core.ts';
import type { HeartbeatMessage } from '../message.ts';

/** The leader is alive; what it says is committed is known to be here. */
export function receiveHeartbeat(raft: RaftCore, message: HeartbeatMessage): void {
  raft.log.commitTo(message.commit);
  const { id: from, term } = raft;
  const { from: to, readRound, echo } = message;
  if (echo === undefined) raft.send({ kind: 'heartbeat-response', from, to, term, readRound });
  else raft.send({ kind: 'heartbeat-response', from, to, term, readRound, echo });
}
