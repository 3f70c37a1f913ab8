/** The transport's reports to a leader about its followers. */
import type { RaftCore } from '../core.ts';
import type { NodeId } from '../entry.ts';

/** The last message to `peer` was lost, so further streaming would only widen the gap. */
export function reportUnreachable(raft: RaftCore, peer: NodeId): void {
  const progress = raft.isLeader ? raft.tracker.get(peer) : null;
  if (progress === null) return;
  if (progress.state === 'replicate') progress.becomeProbe();
  raft.trace?.({ kind: 'peer-unreachable', id: raft.id, term: raft.term, progress: progress.status() });
}

/** The snapshot for `peer` was sent or has failed. Entries may follow only after this report. */
export function reportSnapshot(raft: RaftCore, peer: NodeId, ok: boolean): void {
  const progress = raft.isLeader ? raft.tracker.get(peer) : null;
  if (progress === null || progress.state !== 'snapshot') return;
  if (!ok) progress.pendingSnapshot = 0;
  progress.becomeProbe();
  // The snapshot may not be installed yet. Wait for its ack or, also after a failure, the next heartbeat
  // response.
  progress.flowPaused = true;
  raft.trace?.({ kind: 'snapshot-reported', id: raft.id, term: raft.term, progress: progress.status(), ok });
}
