/**
 * Decides whether a learner may become a voter. Only the leader can decide, because only it knows the learner's
 * progress.
 */

import type { Clock } from '../../../base/platform/index.ts';
import { EMPTY_BYTES } from '../../../base/stdx/index.ts';
import { EntryKind, type RaftNode } from '../../../raft/index.ts';
import { Reason, type Refusal } from '../../../rpc/wire/index.ts';
import { type Cluster, mayPromote } from '../../../store/membership/index.ts';
import type { Handovers } from '../handover/handovers.ts';
import { PROMOTION_POLL_MS, PROMOTION_WAIT_MS } from '../limits.ts';

/** A learner may be promoted once it has this share of the leader's log (etcd's readyPercent). */
const LEARNER_READY_SHARE = 0.9;

/** A member that is unknown or already votes passes: that error is reported when the entry is applied. */
export function promotionRefusal(
  node: RaftNode,
  cluster: Cluster,
  id: bigint,
  isStrict: boolean,
): Refusal | undefined {
  const { progress } = node.status();
  const learner = progress.find((one) => one.id === id);
  const leader = progress.find((one) => one.id === node.id);
  if (learner === undefined || leader === undefined) return undefined;
  if (learner.match < leader.match * LEARNER_READY_SHARE) return Reason.LEARNER_NOT_READY;
  return isStrict && mayPromote(cluster) !== undefined ? Reason.NOT_ENOUGH_STARTED : undefined;
}

export interface LearnerProbeParts {
  readonly node: RaftNode;
  readonly clock: Clock;
  readonly handovers: Pick<Handovers, 'mayTakeOver'>;
  /** Carries out Raft's updates soon. */
  schedule(): void;
}

/**
 * A learner whose disk has hung for a minute may still have nine tenths of the log. So the leader appends an empty entry, and
 * calls back without an error only once the learner has stored that.
 */
export function probeLearner(
  parts: LearnerProbeParts,
  id: bigint,
  done: (refusal: Refusal | undefined) => void,
): void {
  const { node, clock, handovers } = parts;
  const learnerOf = () => node.status().progress.find((one) => one.id === id && one.learner);
  if (learnerOf() === undefined) return done(undefined);
  const entries = [{ kind: EntryKind.NORMAL, data: EMPTY_BYTES }];
  if (node.step({ kind: 'propose', entries }) !== 'ok') return done(Reason.LEARNER_NOT_READY);
  parts.schedule();
  const [index, began] = [node.lastIndex, clock.now()];
  const look = (): void => {
    const now = clock.now();
    const learner = learnerOf();
    // If it has been promoted or removed meanwhile, the entry's result says so.
    if (learner === undefined) return done(node.role === 'leader' ? undefined : Reason.LEARNER_NOT_READY);
    if (learner.match >= index && handovers.mayTakeOver(id, now - PROMOTION_WAIT_MS / 2))
      return done(undefined);
    if (now - began >= PROMOTION_WAIT_MS) return done(Reason.LEARNER_NOT_READY);
    clock.setTimer(PROMOTION_POLL_MS, look);
  };
  look();
}
