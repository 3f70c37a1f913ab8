import type { RaftCore } from '../core.ts';
import type { HeartbeatMessage, HeartbeatResponseMessage } from '../message.ts';
import { durableInTerm, receiveAnnouncement } from './announcement.ts';

/** The leader is alive; what it says is committed is known to be here. */
export function receiveHeartbeat(raft: RaftCore, message: HeartbeatMessage): void {
  raft.log.commitTo(message.commit);
  if (message.announced !== undefined) return receiveAnnouncement(raft, message.announced);
  const { id: from, term } = raft;
  const { from: to, readRound, echo } = message;
  const response: { -readonly [K in keyof HeartbeatResponseMessage]: HeartbeatResponseMessage[K] } = {
    kind: 'heartbeat-response',
    from,
    to,
    term,
    readRound,
  };
  if (echo !== undefined) response.echo = echo;
  // The commit index would not do, because a restart may forget it.
  if (raft.config.savesRoundTrips === true) response.durable = durableInTerm(raft);
  raft.send(response);
}
