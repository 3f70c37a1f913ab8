/** The leader's side of linearizable reads (thesis 6.4); see `reads/read-queue.ts` for the rounds. */
import type { RaftCore } from '../core.ts';
import type { NodeId } from '../entry.ts';
import { NOBODY } from '../entry.ts';
import type { WaitingRead } from '../reads/read-queue.ts';
import { confirmRead } from '../reads/respond.ts';
import { mayAnnounce, possiblyCommitted } from './announcements.ts';

/**
 * The lease: check-quorum deposes a leader that a quorum could replace, as long as clocks run alike (thesis 6.4.1). A
 * transfer lets another node be elected within the lease, so it voids it for the rest of the term.
 */
function leaseHolds(raft: RaftCore): boolean {
  return raft.config.readOnly === 'lease' && !raft.leaseVoided && raft.transferee === NOBODY;
}

/** True if the request proves what a round of heartbeats would: a quorum was still in this term after the read began. */
function isConfirmedBy(raft: RaftCore, from: NodeId, askedInTerm: number | undefined): boolean {
  return (
    raft.config.savesRoundTrips === true && askedInTerm === raft.term && raft.tracker.areQuorum(raft.id, from)
  );
}

/** Begins to confirm a read that `from` has asked for. */
export function readAsLeader(raft: RaftCore, from: NodeId, context: bigint, askedInTerm?: number): void {
  // Until then the leader does not know what its predecessors committed (thesis 6.4, step 1).
  if (!raft.committedInTerm) return raft.reads.postpone(from, context);
  const index = possiblyCommitted(raft);
  const isConfirmed =
    raft.tracker.isOnlyVoter(raft.id) || leaseHolds(raft) || isConfirmedBy(raft, from, askedInTerm);
  if (isConfirmed && index === raft.log.committed) return confirmRead(raft, from, context, index);
  const asker = raft.tracker.get(from);
  if (!isConfirmed || asker === null || !mayAnnounce(raft, asker))
    return raft.reads.wait(from, context, index);
  asker.announced = index;
  const { id, term: tentativeInTerm } = raft;
  raft.send({
    kind: 'read-index-response',
    from: id,
    to: from,
    context,
    index,
    reject: false,
    tentativeInTerm,
  });
}

/** To be called when the commit index has advanced: the first entry of the term lets postponed reads begin. */
export function releasePostponedReads(raft: RaftCore): void {
  if (!raft.reads.hasPostponed || !raft.committedInTerm) return;
  for (const { from, context } of raft.reads.takePostponed()) readAsLeader(raft, from, context);
}

/** True if the leader has committed all that a follower can have committed before the read began. */
function isCovered({ tracker, log }: RaftCore, read: WaitingRead): boolean {
  return (
    read.index <= log.committed ||
    tracker.members.every(
      ({ announced, reportedRound }) => announced <= log.committed || reportedRound >= read.round,
    )
  );
}

/** Answers the reads whose round a quorum has answered; also to be called when the quorum or the commit index changes. */
export function releaseConfirmedReads(raft: RaftCore): void {
  if (!raft.reads.hasWaiting) return;
  const round = raft.tracker.confirmedReadRound();
  for (const { from, context, index } of raft.reads.takeConfirmed(round, (read) => isCovered(raft, read)))
    confirmRead(raft, from, context, Math.min(index, raft.log.committed));
}
