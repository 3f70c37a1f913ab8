/**
 * Applies membership changes. Raft must see every conf change entry, so a rejected one is passed on as a no-op. Raft's
 * configuration and the member list always have the same members.
 */

import { assert, EMPTY_BYTES } from '../../base/stdx/index.ts';
import { type ConfChange, type ConfChangeStep, isLeaveJoint } from '../../raft/index.ts';
import { MemberChange, MemberChangeVerdict, Reason, type Refusal } from '../../rpc/wire/index.ts';
import {
  type Cluster,
  checkChange,
  type Member,
  type MembershipChange,
  type MembershipProblem,
  makeChange,
} from '../membership/index.ts';

export interface ConfChangeOutcome {
  /** 0 if no caller waits for it anywhere. */
  readonly requestId: number;
  readonly refusal: Refusal | undefined;
}

/** What Raft receives for a rejected change. */
export const NO_CHANGE: ConfChange = {
  transition: 'auto',
  changes: [{ type: 'update', nodeId: 0n }],
  context: EMPTY_BYTES,
};

const REFUSALS: Readonly<Record<MembershipProblem, Refusal>> = {
  'id-removed': Reason.MEMBER_NOT_FOUND,
  'id-exists': Reason.MEMBER_EXISTS,
  'id-not-found': Reason.MEMBER_NOT_FOUND,
  'peer-url-exists': Reason.PEER_URL_EXISTS,
  'not-a-learner': Reason.MEMBER_NOT_LEARNER,
  'too-many-learners': Reason.TOO_MANY_LEARNERS,
  'last-voter': Reason.NOT_ENOUGH_STARTED,
};

function verdictOf(context: MemberChange): Refusal | undefined {
  switch (context.verdict) {
    case MemberChangeVerdict.NONE:
      return undefined;
    case MemberChangeVerdict.LEARNER_NOT_READY:
      return Reason.LEARNER_NOT_READY;
    case MemberChangeVerdict.NOT_ENOUGH_STARTED:
      return Reason.NOT_ENOUGH_STARTED;
    default:
      assert(false, 'the log holds a verdict that this version does not know');
  }
}

export interface ChangeSetting {
  /** Raft's voters before the change. Default: those of the member list. */
  readonly voters?: readonly bigint[];
  /** Some etcd releases list a learner as a voter after its URLs were updated, and then refuse to promote it. */
  readonly updateClearsLearner?: boolean;
}

function changeOf(
  step: ConfChangeStep,
  context: MemberChange,
  { updateClearsLearner }: ChangeSetting,
): MembershipChange {
  const id = step.nodeId;
  switch (step.type) {
    case 'remove':
      return { kind: 'remove', id };
    case 'update':
      return {
        kind: 'update',
        id,
        peerUrls: context.peerUrls,
        ...(updateClearsLearner && { isLearner: context.isLearner }),
      };
    default: {
      if (context.isPromotion) return { kind: 'promote', id };
      const { name, peerUrls, clientUrls, learnersMax } = context;
      const isLearner = step.type === 'add-learner';
      const member: Member = { id, name, peerUrls, clientUrls, isLearner };
      return { kind: 'add', member, learnersMax };
    }
  }
}

/** Applies the change to the member list or returns an error. Leaving a joint configuration changes no member. */
export function changeMembers(
  cluster: Cluster,
  change: ConfChange,
  setting: ChangeSetting = {},
): ConfChangeOutcome {
  if (isLeaveJoint(change)) return { requestId: 0, refusal: undefined };
  const [step] = change.changes;
  assert(step !== undefined && change.changes.length === 1, 'members are changed one at a time');
  const context = MemberChange.decode(change.context);
  const { requestId } = context;
  const verdict = verdictOf(context);
  if (verdict !== undefined) return { requestId, refusal: verdict };
  const intended = changeOf(step, context, setting);
  const problem = checkChange(cluster, intended, setting.voters);
  if (problem !== undefined) return { requestId, refusal: REFUSALS[problem] };
  makeChange(cluster, intended);
  return { requestId, refusal: undefined };
}
