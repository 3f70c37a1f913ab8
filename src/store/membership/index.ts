/**
 * The list of a cluster's members, and the rules for changing it.
 *
 * Start with `cluster.ts`, which holds the list. `change.ts` validates a change when its entry is applied, and
 * `strict-reconfiguration.ts` rejects changes that would cost the quorum. `identity.ts` computes member and cluster
 * IDs, and `etcd-release.ts` says which releases of etcd can be in a cluster with Quoin.
 */
export { checkChange, type MembershipChange, type MembershipProblem, makeChange } from './change.ts';
export { Cluster } from './cluster.ts';
export {
  hasQuirk,
  OLDEST_RELEASE,
  parseRelease,
  QUIRKS,
  type Quirk,
  releaseProblem,
  UNKNOWN_RELEASE,
} from './etcd-release.ts';
export type { Sha1 } from './identity.ts';
export { computeClusterId, computeMemberId } from './identity.ts';
export { isStarted, type Member } from './member.ts';
export { parsePeerUrls } from './peer-urls.ts';
export {
  type ConnectedForMs,
  HEALTHY_AFTER_MS,
  mayAdd,
  mayPromote,
  mayRemove,
  type StrictProblem,
} from './strict-reconfiguration.ts';
