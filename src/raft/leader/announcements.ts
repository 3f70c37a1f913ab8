/**
 * With three voters, a leader tells a follower how far its own log is durable. The follower then commits what both have on disk,
 * half a round trip before the leader can. docs/decisions/0029-one-round-trip.md has the proof.
 */
import type { RaftCore } from '../core.ts';
import type { Progress } from '../progress/progress.ts';
import { heartbeatCommit } from './replication.ts';

/** A follower cannot judge the quorum, because it may not have applied the changes of membership that the leader has. */
function hasThreeSettledVoters({ tracker, pendingConfIndex, log }: RaftCore): boolean {
  return tracker.confState.voters.length === 3 && !tracker.joint && pendingConfIndex <= log.applied;
}

export function mayAnnounce(raft: RaftCore, to: Progress): boolean {
  return (
    raft.announcesTo.includes(to.id) &&
    to.reportsDurable &&
    to.state === 'replicate' &&
    raft.config.readOnly === 'safe' &&
    hasThreeSettledVoters(raft) &&
    raft.tracker.areQuorum(raft.id, to.id)
  );
}

/** The leader's log has become durable up to `durable`, an entry of its term. It tells each follower whose own write waits. */
export function announce(raft: RaftCore, durable: number): void {
  const { id: from, term, log } = raft;
  if (durable <= log.committed) return;
  for (const to of raft.tracker.members) {
    if (to.forwarded <= Math.max(to.announced, log.committed) || !mayAnnounce(raft, to)) continue;
    to.announced = durable;
    const commit = heartbeatCommit(raft, to);
    raft.send({ kind: 'heartbeat', from, to: to.id, term, commit, readRound: 0, announced: durable });
  }
}

/** The highest index that any node may have committed in this term. */
export function possiblyCommitted(raft: RaftCore): number {
  let index = raft.log.committed;
  for (const { announced } of raft.tracker.members) if (announced > index) index = announced;
  return index;
}
