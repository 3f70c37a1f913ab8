/**
 * The rules of `--strict-reconfig-check`, which rejects changes that would leave the running members without a quorum
 * (thesis 4.4). Unlike the checks in `change.ts`, they use one member's current view, before it proposes anything. The
 * rules are those of etcd 3.7.
 */
import type { Cluster } from './cluster.ts';
import { isStarted, type Member } from './member.ts';

export type StrictProblem = 'not-enough-started' | 'unhealthy';

/** A younger connection does not count, because a flapping member is unreliable (etcd's HealthInterval). */
export const HEALTHY_AFTER_MS = 5000;

/** For how many ms a member has been connected; undefined if it is not. Infinite for the member that asks. */
export type ConnectedForMs = (id: bigint) => number | undefined;

const quorumOf = (voters: number): number => Math.floor(voters / 2) + 1;

const startedOf = (members: readonly Member[]): number => members.filter(isStarted).length;

function healthyOf(members: readonly Member[], connectedFor: ConnectedForMs): number {
  return members.filter(({ id }) => (connectedFor(id) ?? -1) >= HEALTHY_AFTER_MS).length;
}

/** Checks an addition. A single member may always add a second, because that is how a cluster is rebuilt. */
export function mayAdd(
  cluster: Cluster,
  isLearner: boolean,
  connectedFor: ConnectedForMs,
): StrictProblem | undefined {
  const voters = cluster.voters();
  const quorum = quorumOf(voters.length + 1);
  const started = startedOf(voters);
  const isGrowingFromOne = started === 1 && voters.length === 1;
  if (!isLearner && !isGrowingFromOne && started < quorum) return 'not-enough-started';
  if (voters.length > 1 && healthyOf(voters, connectedFor) < quorum) return 'unhealthy';
  return undefined;
}

/** Checks a removal. Removing a learner or a member that is down does not reduce the active quorum. */
export function mayRemove(
  cluster: Cluster,
  id: bigint,
  connectedFor: ConnectedForMs,
): StrictProblem | undefined {
  if (cluster.get(id)?.isLearner === true) return undefined;
  const voters = cluster.voters();
  const left = voters.filter((voter) => voter.id !== id);
  if (startedOf(left) < quorumOf(left.length)) return 'not-enough-started';
  if (connectedFor(id) === undefined) return undefined;
  const leftHealthy = healthyOf(voters, connectedFor) - 1;
  return leftHealthy < quorumOf(voters.length - 1) ? 'unhealthy' : undefined;
}

/** Checks a promotion. The learner counts as started, because it has caught up. */
export function mayPromote(cluster: Cluster): StrictProblem | undefined {
  const voters = cluster.voters();
  return startedOf(voters) + 1 < quorumOf(voters.length + 1) ? 'not-enough-started' : undefined;
}
