/** Switching to another configuration, which etcd's raft does when the entry is applied (thesis chapter 4 differs: when appended). */
import { assert, EMPTY_BYTES } from '../base/stdx/index.ts';
import type { ConfChange } from './conf-change.ts';
import { isLeaveJoint, jointMode } from './conf-change.ts';
import type { ChangeResult, Configuration } from './confchange/changer.ts';
import { enterJoint, leaveJoint, simpleChange } from './confchange/changer.ts';
import { encodeConfChange } from './confchange/codec.ts';
import type { RaftCore } from './core.ts';
import type { ConfState } from './entry.ts';
import { EntryKind, NOBODY } from './entry.ts';
import { proposeAsLeader } from './leader/proposals.ts';
import { releaseConfirmedReads, releasePostponedReads } from './leader/reads.ts';
import { broadcastAppend, maybeCommit, maybeSendAppend } from './leader/replication.ts';
import { abortTransfer } from './roles/transfer.ts';
import { becomeFollower } from './roles/transition.ts';

const LEAVE_JOINT: ConfChange = { transition: 'auto', changes: [], context: EMPTY_BYTES };
const LEAVE_JOINT_PROPOSAL = [
  { kind: EntryKind.CONF_CHANGE_V2, data: encodeConfChange(LEAVE_JOINT, false) },
] as const;

function changed(from: Configuration, change: ConfChange): ChangeResult {
  if (isLeaveJoint(change)) return leaveJoint(from);
  const mode = jointMode(change);
  if (mode === 'none') return simpleChange(from, change.changes);
  return enterJoint(from, mode === 'auto-leave', change.changes);
}

/** Switches to what `change` makes of the present configuration. A change that cannot be made is a bug of the caller. */
export function applyConfChange(raft: RaftCore, change: ConfChange): ConfState {
  const from = { confState: raft.tracker.confState, nodes: raft.tracker.tracked() };
  const result = changed(from, change);
  assert(result.ok, () => `an appended conf change can be applied: ${result.ok ? '' : result.error}`);
  switchConfiguration(raft, result.configuration);
  return raft.tracker.confState;
}

/**
 * Activates a configuration. A leader then re-evaluates commits, reads and transfers against the new quorum.
 */
export function switchConfiguration(raft: RaftCore, to: Configuration): void {
  const { tracker } = raft;
  tracker.switchTo(to.confState, to.nodes, raft.log.lastIndex());
  raft.trace?.({ kind: 'config-switched', id: raft.id, term: raft.term, confState: tracker.confState });
  const own = tracker.get(raft.id);
  const isVoter = own !== null && !own.learner;
  if (!raft.isLeader) {
    // Votes in flight must not elect a node that is no longer a voter.
    if (raft.role !== 'follower' && !isVoter) becomeFollower(raft, raft.term, NOBODY, 'removed');
    return;
  }
  if (!isVoter) {
    // It may keep leading without counting itself (thesis 4.2.2) until its successor is known.
    if (raft.config.stepDownOnRemoval) becomeFollower(raft, raft.term, NOBODY, 'removed');
    return;
  }
  if (tracker.confState.voters.length === 0) return;
  if (maybeCommit(raft)) {
    // A smaller quorum commits what was waiting.
    releasePostponedReads(raft);
    broadcastAppend(raft);
  } else {
    for (const progress of tracker.members) {
      if (progress.id !== raft.id) maybeSendAppend(raft, progress, false);
    }
  }
  releaseConfirmedReads(raft);
  if (raft.transferee !== NOBODY && !tracker.isVoter(raft.transferee)) abortTransfer(raft, 'target-removed');
}

/**
 * Proposes to leave a joint configuration that is to be left automatically, once it is applied. A new leader does it as
 * well. While a transfer refuses proposals nothing happens; the next applied entry or tick brings it back here.
 */
export function maybeLeaveJoint(raft: RaftCore): void {
  const { confState } = raft.tracker;
  if (!confState.autoLeave || !raft.isLeader) return;
  if (raft.log.applied < raft.pendingConfIndex) return;
  if (raft.transferee !== NOBODY || raft.tracker.get(raft.id) === null) return;
  if (proposeAsLeader(raft, LEAVE_JOINT_PROPOSAL) !== 'ok') return;
  raft.trace?.({ kind: 'joint-left-automatically', id: raft.id, term: raft.term, confState });
}
