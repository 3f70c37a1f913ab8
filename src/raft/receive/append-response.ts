import type { RaftCore } from '../core.ts';
import { announce } from '../leader/announcements.ts';
import { releaseConfirmedReads, releasePostponedReads } from '../leader/reads.ts';
import { broadcastCommit, maybeCommit, maybeSendAppend } from '../leader/replication.ts';
import type { AppendResponseMessage } from '../message.ts';
import type { Progress } from '../progress/progress.ts';
import { sendTimeoutNow } from '../roles/transfer.ts';

function receiveRejection(raft: RaftCore, from: Progress, message: AppendResponseMessage): void {
  const { log, id, term } = raft;
  const hint = { index: message.hintIndex, term: message.hintTerm };
  raft.trace?.({ kind: 'append-refused', id, term, from: from.id, index: message.index, hint });
  // The follower has skipped what our term at the probe rules out; its term at the hint lets us do the same here.
  const next = hint.term > 0 ? log.findConflictByTerm(hint.index, hint.term).index : hint.index;
  if (!from.rejected(message.index, next)) return;
  raft.trace?.({ kind: 'progress-decreased', id, term, progress: from.status() });
  if (from.state === 'replicate') from.becomeProbe();
  maybeSendAppend(raft, from, true);
}

function advanceState(raft: RaftCore, from: Progress, index: number): void {
  if (from.state === 'probe') {
    from.becomeReplicate();
  } else if (from.state === 'snapshot') {
    // Replication can resume from any snapshot that the follower has, as long as our log continues from it.
    if (from.match + 1 < raft.log.firstIndex()) return;
    raft.trace?.({ kind: 'snapshot-caught-up', id: raft.id, term: raft.term, progress: from.status() });
    from.becomeProbe();
    from.becomeReplicate();
  } else {
    from.inflights.freeUpTo(index);
  }
}

/** A follower's (or our own log's) ack, or refusal, of an append (thesis 3.5, 3.6.2). */
export function receiveAppendResponse(raft: RaftCore, message: AppendResponseMessage): void {
  const from = raft.tracker.get(message.from);
  if (from === null) return;
  from.recentActive = true;
  if (message.reject) receiveRejection(raft, from, message);
  else acknowledge(raft, from, message.index);
}

/** The node has this leader's log on disk up to `index`. */
export function acknowledge(raft: RaftCore, from: Progress, index: number): void {
  // No node holds more of this leader's log than the leader: such an ack is from an earlier incarnation of
  // that member.
  if (index > raft.log.lastIndex()) return;
  const fresh = from.acked(index);
  if (!fresh && !(from.match === index && from.state === 'probe')) return;
  advanceState(raft, from, index);
  const isSelf = from.id === raft.id;
  if (maybeCommit(raft)) {
    releasePostponedReads(raft);
    broadcastCommit(raft);
    releaseConfirmedReads(raft);
  } else if (!isSelf && from.canBumpCommit(raft.log.committed)) {
    // It was paused when the commit index advanced.
    maybeSendAppend(raft, from, true);
  }
  if (isSelf) return announce(raft, index);
  // The ack may have opened the window for several appends.
  while (maybeSendAppend(raft, from, false));
  if (from.id === raft.transferee && from.match === raft.log.lastIndex()) sendTimeoutNow(raft, from.id);
}
