/**
 * How a node changes its role (thesis figure 3.3). Every change but that to pre-candidate starts afresh:
 * time-outs are redrawn, votes, progress and pending transfer are forgotten, waiting reads are dropped.
 */
import { assert } from '../../base/stdx/index.ts';
import type { RaftCore } from '../core.ts';
import type { NodeId } from '../entry.ts';
import { NOBODY } from '../entry.ts';
import { dropReads } from '../reads/respond.ts';
import type { RoleReason } from '../trace.ts';
import type { Role } from '../update.ts';
import { abortTransfer } from './transfer.ts';

/** Notes the leader. Reads forwarded to another one are reported as dropped. */
export function setLeader(raft: RaftCore, leader: NodeId): void {
  if (raft.leader === leader) return;
  raft.reads.dropForwarded();
  raft.leader = leader;
}

function drawElectionTicks(raft: RaftCore): void {
  const { electionTicks, random } = raft.config;
  raft.randomizedElectionTicks = electionTicks + Math.floor(random() * electionTicks);
}

function reset(raft: RaftCore, term: number): void {
  assert(term >= raft.term, 'the term never falls');
  if (raft.term !== term) {
    raft.term = term;
    raft.vote = NOBODY;
  }
  dropReads(raft);
  setLeader(raft, NOBODY);
  raft.electionElapsed = 0;
  raft.heartbeatElapsed = 0;
  drawElectionTicks(raft);
  abortTransfer(raft, 'role-changed');
  raft.leaseVoided = false;
  raft.tracker.clearVotes();
  raft.tracker.resetProgress(raft.id, raft.log.lastIndex());
  raft.pendingConfIndex = 0;
  raft.uncommittedBytes = 0;
  raft.announcesTo = [];
  raft.announced = 0;
}

function enter(raft: RaftCore, role: Role, reason: RoleReason): void {
  raft.role = role;
  raft.trace?.({ kind: 'role-changed', id: raft.id, term: raft.term, role, reason });
}

export function becomeFollower(raft: RaftCore, term: number, leader: NodeId, reason: RoleReason): void {
  reset(raft, term);
  setLeader(raft, leader);
  enter(raft, 'follower', reason);
}

export function becomeCandidate(raft: RaftCore): void {
  assert(raft.role !== 'leader', 'a leader does not campaign');
  reset(raft, raft.term + 1);
  raft.vote = raft.id;
  enter(raft, 'candidate', 'campaign');
}

/**
 * A pre-candidate keeps its term, vote and time-outs, so that a failed pre-vote has no effect (thesis 9.6).
 */
export function becomePreCandidate(raft: RaftCore): void {
  assert(raft.role !== 'leader', 'a leader does not campaign');
  raft.tracker.clearVotes();
  setLeader(raft, NOBODY);
  enter(raft, 'pre-candidate', 'campaign');
}

/** Only changes the role. The caller appends the empty entry that opens the term; see `election.ts`. */
export function becomeLeader(raft: RaftCore): void {
  assert(raft.role === 'candidate', 'only a candidate becomes leader');
  assert(raft.vote === raft.id, 'a candidate has voted for itself');
  assert(raft.tracker.votes.get(raft.id) === true, 'its own vote is durable');
  reset(raft, raft.term);
  setLeader(raft, raft.id);
  raft.role = 'leader';
  const progress = raft.tracker.get(raft.id);
  assert(progress !== null, 'a candidate is a member');
  progress.becomeReplicate();
  progress.recentActive = true;
  // An unapplied entry may be a conf change. Waiting for all of them is cheaper than scanning the log.
  raft.pendingConfIndex = raft.log.lastIndex();
}
