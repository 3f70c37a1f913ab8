/**
 * Membership changes and their validation. A change is checked when its entry is applied, at the same index and against
 * the same list on every member, so all reach the same result regardless of what the proposer assumed.
 */
import { unreachable } from '../../base/stdx/index.ts';
import type { Cluster } from './cluster.ts';
import type { Member } from './member.ts';

export type MembershipChange =
  /** `learnersMax` is what the proposer was configured with, and holds for this change on all members. */
  | { readonly kind: 'add'; readonly member: Member; readonly learnersMax: number }
  /** Promotes a learner to a voter. */
  | { readonly kind: 'promote'; readonly id: bigint }
  | { readonly kind: 'remove'; readonly id: bigint }
  /** `isLearner` changes what the member list shows, never who votes. */
  | {
      readonly kind: 'update';
      readonly id: bigint;
      readonly peerUrls: readonly string[];
      readonly isLearner?: boolean;
    };

export type MembershipProblem =
  | 'id-removed'
  | 'id-exists'
  | 'id-not-found'
  | 'peer-url-exists'
  | 'not-a-learner'
  | 'too-many-learners'
  /** Without the last voter the cluster could never commit again. */
  | 'last-voter';

/** Returns why the change is invalid, or undefined. `voters` are Raft's. The checks are in etcd's order. */
export function checkChange(
  cluster: Cluster,
  change: MembershipChange,
  voters: readonly bigint[] = cluster.voters().map(({ id }) => id),
): MembershipProblem | undefined {
  const id = change.kind === 'add' ? change.member.id : change.id;
  if (cluster.isRemoved(id)) return 'id-removed';
  const present = cluster.get(id);
  if (change.kind === 'add') {
    if (present !== undefined) return 'id-exists';
    return checkAddition(cluster, change.member, change.learnersMax);
  }
  if (present === undefined) return 'id-not-found';
  switch (change.kind) {
    case 'promote':
      return present.isLearner ? undefined : 'not-a-learner';
    case 'remove':
      return voters.length === 1 && voters[0] === id ? 'last-voter' : undefined;
    case 'update':
      return isUrlOfAnother(cluster, id, change.peerUrls) ? 'peer-url-exists' : undefined;
    default:
      return unreachable(change);
  }
}

function checkAddition(cluster: Cluster, member: Member, learnersMax: number): MembershipProblem | undefined {
  if (isUrlOfAnother(cluster, member.id, member.peerUrls)) return 'peer-url-exists';
  if (member.isLearner && cluster.learners().length + 1 > learnersMax) return 'too-many-learners';
  return undefined;
}

function isUrlOfAnother(cluster: Cluster, id: bigint, urls: readonly string[]): boolean {
  return cluster.list().some((other) => other.id !== id && other.peerUrls.some((url) => urls.includes(url)));
}

/** Applies a change that has passed {@link checkChange}. */
export function makeChange(cluster: Cluster, change: MembershipChange): void {
  switch (change.kind) {
    case 'add':
      return cluster.add(change.member);
    case 'promote':
      return cluster.amend(change.id, { isLearner: false });
    case 'remove':
      return cluster.remove(change.id);
    case 'update':
      return cluster.amend(change.id, {
        peerUrls: change.peerUrls,
        ...(change.isLearner !== undefined && { isLearner: change.isLearner }),
      });
    default:
      return unreachable(change);
  }
}
