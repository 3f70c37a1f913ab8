/**
 * Diagnoses a cluster, for `quoinctl doctor` and the console. The caller collects the status, metrics and settings of the
 * members as `Facts` (`facts.ts`). This folder does no I/O: it turns those facts into findings (`finding.ts`), each with
 * a problem, the reason why it matters, and a remedy.
 *
 * Start with `diagnose.ts`, which runs the checks in `checks/`. `commands.ts` builds the command lines of the remedies.
 */
export { type RecentAction, recentActions } from './actions.ts';
export { currentEndpoints, isBalancer } from './balancers.ts';
export { restoreFaultOf } from './checks/backup.ts';
export { checkCertificateDemands, mayHideCertificateDemand } from './checks/certificate-demands.ts';
export { checkStalls, isDiskStalled, recentSyncSeconds, repairShortage } from './checks/disks.ts';
export { checkHashes } from './checks/hashes.ts';
export { checkLinks } from './checks/links.ts';
export { SLOW_READ_MS } from './checks/reads.ts';
export { showsSettings } from './checks/settings.ts';
export { respondingAt } from './commands.ts';
export { voicesOf } from './conditions.ts';
export { detoursOf, isIndispensableRelay, storingVotersOf, votersWithout } from './detours.ts';
export { diagnose, notesOf } from './diagnose.ts';
export { mayOverfillEtcd, quotaForEtcd } from './etcd-quota.ts';
export { mayBeCutOff, type Rejection, rejectionBy, rejectionOf } from './evidence.ts';
export {
  alarmed,
  type CertificateFacts,
  type EndpointFacts,
  type Facts,
  hasQuorum,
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
  reportedSettings,
  shownPriorityOf,
  uptimeOf,
  votersOf,
} from './facts.ts';
export type { Finding } from './finding.ts';
export { addressKey, hostOf, isLoopback } from './hosts.ts';
export type { Histogram } from './metrics/histogram.ts';
export { type Labels, Metrics } from './metrics/metrics.ts';
export { countedBytes, quotaOf } from './quota.ts';
export { type RecentSlowRequest, recentSlowRequests } from './slow-requests.ts';
