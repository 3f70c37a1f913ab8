/**
 * Diagnoses a cluster, for `quoinctl doctor` and the console. The caller collects the status, metrics and settings of the
 * members as `Facts` (`facts.ts`). This folder does no I/O: it turns those facts into findings (`finding.ts`), each with
 * a problem, the reason why it matters, and a remedy.
 *
 * Start with `diagnose.ts`, which runs the checks in `checks/`. `commands.ts` builds the command lines of the remedies.
 */
export { type RecentAction, recentActions } from './actions.js';
export { restoreFaultOf } from './checks/backup.js';
export { checkCertificateDemands } from './checks/certificate-demands.js';
export { isDiskStalled, recentSyncSeconds, repairShortage } from './checks/disks.js';
export { checkHashes } from './checks/hashes.js';
export { checkLinks } from './checks/links.js';
export { SLOW_READ_MS } from './checks/reads.js';
export { showsSettings } from './checks/settings.js';
export { respondingAt } from './commands.js';
export { voicesOf } from './conditions.js';
export { detoursOf, isIndispensableRelay, storingVotersOf, votersWithout } from './detours.js';
export { diagnose, notesOf } from './diagnose.js';
export { mayOverfillEtcd, quotaForEtcd } from './etcd-quota.js';
export { isCertificateProblem, mayBeCutOff, type Rejection, rejectionBy, rejectionOf } from './evidence.js';
export {
  alarmed,
  type CertificateFacts,
  type EndpointFacts,
  type Facts,
  type HashFacts,
  idlePhaseOf,
  isAlive,
  isQuoin,
  isSkipped,
  leaderOf,
  type MemberFacts,
  muteEndpointOf,
  nameOf,
  quoinReleaseOf,
  quorumOf,
  type ReadFacts,
  releaseOf,
  reportedFacts,
  shownPriorityOf,
  uptimeOf,
  votersOf,
} from './facts.js';
export type { Finding } from './finding.js';
export { addressKey, hostOf, isLoopback } from './hosts.js';
export type { Histogram } from './metrics/histogram.js';
export { type Labels, Metrics } from './metrics/metrics.js';
export { countedBytes, quotaOf } from './quota.js';
export { type RecentSlowRequest, recentSlowRequests } from './slow-requests.js';
