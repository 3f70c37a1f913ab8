import type { RaftCore } from '../core.ts';
import type { NodeId } from '../entry.ts';

/** The read of `from` may go ahead at `index`. */
export function confirmRead(raft: RaftCore, from: NodeId, context: bigint, index: number): void {
  if (from === raft.id) raft.reads.states.push({ context, index });
  else raft.send({ kind: 'read-index-response', from: raft.id, to: from, context, index, reject: false });
}

/** Rejects a read, so that the caller can retry at once instead of hanging. */
export function refuseRead(raft: RaftCore, from: NodeId, context: bigint): void {
  raft.trace?.({ kind: 'read-dropped', id: raft.id, term: raft.term, context, from });
  if (from === raft.id) raft.reads.dropped.push(context);
  else raft.send({ kind: 'read-index-response', from: raft.id, to: from, context, index: 0, reject: true });
}

/** Gives up every read that this node was asked to confirm as a leader. */
export function dropReads(raft: RaftCore): void {
  for (const { from, context } of raft.reads.takeAll()) refuseRead(raft, from, context);
}
