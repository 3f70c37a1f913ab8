/**
 * Decides when a member stops serving for lack of memory, which the code calls a withdrawal, and when it serves again
 * (docs/decisions/0016-memory-for-data.md).
 */
import type { Capacity } from '../../server/index.ts';
import { type AbleVoter, canDoWithoutMember } from '../majority.ts';
import { quorumOf } from '../start/never-ran.ts';
import { LARGE_FACTOR, RETURN_SHARE } from './limits.ts';

/** Another voter, as a member that is short of memory sees it. */
export interface Voter extends AbleVoter {
  /** A process whose member does not run reports no limit. Undefined if the voter is not connected, or has not responded. */
  readonly limitBytes: number | 'etcd' | 'unreported' | undefined;
  readonly isServing: boolean;
}

export interface Shortage {
  /**
   * `returning`: the member had stopped serving for lack of memory, and does not serve yet. `starting`: any other
   * member that does not serve yet. `unsure`: it serves, but a silent peer may be about to respond. `sure`: it has
   * waited long enough.
   */
  readonly stage: 'returning' | 'starting' | 'unsure' | 'sure';
  readonly limitBytes: number;
  readonly isAboveCeiling: boolean;
  readonly isVoter: boolean;
  readonly otherVoters: readonly Voter[];
}

/** With `alarm` the member stays, and the next write makes a voter raise NOSPACE. With `wait` it stays and lets the data grow. */
export function decideOnShortage(shortage: Shortage): 'withdraw' | 'alarm' | 'wait' {
  const { stage, isAboveCeiling, otherVoters } = shortage;
  if (stage === 'returning') return isAboveCeiling ? 'withdraw' : 'wait';
  const voterCount = otherVoters.length + Number(shortage.isVoter);
  const isLarge = ({ limitBytes }: Voter): boolean =>
    limitBytes === 'etcd' ||
    (typeof limitBytes === 'number' && limitBytes >= shortage.limitBytes * LARGE_FACTOR);
  const large = otherVoters.filter((voter) => voter.isServing && isLarge(voter));
  // The entries that a starting member has yet to apply may be a clean-up.
  if (canDoWithoutMember(large, voterCount))
    return stage === 'starting' && !isAboveCeiling ? 'wait' : 'withdraw';
  const possible = otherVoters.filter((voter) => voter.limitBytes === undefined || isLarge(voter));
  return possible.length >= quorumOf(voterCount) && stage !== 'sure' && !isAboveCeiling ? 'wait' : 'alarm';
}

export interface Absence extends Capacity {
  readonly canLoadOwnData: boolean;
  /** The memory for the cluster's data as far as it is known. */
  readonly clusterBytes: number;
  /** True if the member is a voter, and the others have been without a quorum for some time. */
  readonly isNeeded: boolean;
}

/** Returns why the member returns, or undefined if it does not. It never takes on data that would get it killed. */
export function decideOnReturn(absence: Absence): 'fits' | 'needed' | undefined {
  const { limitBytes, ceilingBytes, clusterBytes } = absence;
  if (!absence.canLoadOwnData || clusterBytes > ceilingBytes) return undefined;
  if (clusterBytes < limitBytes * RETURN_SHARE) return 'fits';
  return absence.isNeeded ? 'needed' : undefined;
}
