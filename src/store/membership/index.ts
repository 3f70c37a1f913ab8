/**
 * The list of a cluster's members, and the rules for changing it.
 *
 * Start with `cluster.ts`, which holds the list. `change.ts` validates a change when its entry is applied, and
 * `strict-reconfiguration.ts` rejects changes that would cost the quorum. `identity.ts` computes member and cluster
 * IDs, and `etcd-release.ts` says which releases of etcd can be in a cluster with Quoin.
 */
export { checkChange, type MembershipChange, type MembershipProblem, makeChange } from './change.js';
export { Cluster } from './cluster.js';
export {
  hasQuirk,
  OLDEST_RELEASE,
  parseRelease,
  QUIRKS,
  type Quirk,
  releaseProblem,
  UNKNOWN_RELEASE,
} from './etcd-release.js';
export type { Sha1 } from './identity.js';
export { computeClusterId, computeMemberId } from './identity.js';
export { isStarted, type Member } from './member.js';
export { parsePeerUrls } from './peer-urls.js';
export {
  type ConnectedForMs,
  HEALTHY_AFTER_MS,
  mayAdd,
  mayLoseRelay,
  mayPromote,
  mayRemove,
  type StrictProblem,
} from './strict-reconfiguration.js';
