/** A follower's side of `leader/announcements.ts`. */
import type { RaftCore } from '../core.ts';

/**
 * How far this node's log is durable and known to equal the leader's, or 0. That is so up to an entry of the current term
 * (thesis 3.5).
 */
export function durableInTerm({ log, term }: RaftCore): number {
  const index = log.stableIndex;
  return log.term(index) === term ? index : 0;
}

/** Commits what both this node and its leader have on disk. */
export function commitAnnounced(raft: RaftCore): void {
  if (raft.announced > raft.log.committed) raft.log.commitTo(Math.min(raft.announced, durableInTerm(raft)));
}

/** An announcement may overtake its entries. */
export function receiveAnnouncement(raft: RaftCore, index: number): void {
  raft.announced = Math.max(raft.announced, index);
  commitAnnounced(raft);
}
