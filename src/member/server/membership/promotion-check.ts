/**
 * Decides whether a learner may become a voter. Only the leader can decide, because only it knows the learner's
 * progress.
 */

import type { RaftNode } from '../../../raft/index.js';
import { Reason, type Refusal } from '../../../rpc/wire/index.js';
import { type Cluster, mayPromote } from '../../../store/membership/index.js';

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
