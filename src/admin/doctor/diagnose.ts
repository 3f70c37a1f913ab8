/** All checks, errors first. */
import { checkAudit } from './checks/audit.js';
import { checkAutopilot } from './checks/autopilot.js';
import { checkBackup, notePlainBackup } from './checks/backup.js';
import { checkCertificateDemands } from './checks/certificate-demands.js';
import { checkCertificates } from './checks/certificates.js';
import { checkClocks } from './checks/clocks.js';
import { checkClusters } from './checks/clusters.js';
import { checkDisks, noteDisks } from './checks/disks.js';
import { checkExposure, checkPeerTrust } from './checks/exposure.js';
import { checkCorruption, checkHashes } from './checks/hashes.js';
import { checkIncarnations, isSplit } from './checks/incarnations.js';
import { checkLimits } from './checks/limits.js';
import { checkLinks } from './checks/links.js';
import { checkEndpoints, checkMembers } from './checks/members.js';
import { checkAnonymousMemory } from './checks/memory.js';
import { checkPlacement } from './checks/placement.js';
import { checkProgress } from './checks/progress.js';
import { checkQuorum } from './checks/quorum.js';
import { checkReads } from './checks/reads.js';
import { checkRecoveries } from './checks/recoveries.js';
import { checkRefusals, noteRefusals } from './checks/refusals.js';
import { checkSettings } from './checks/settings.js';
import { checkSpace, noteSpace } from './checks/space.js';
import { checkStability } from './checks/stability.js';
import { checkVersions, noteReleases } from './checks/versions.js';
import { type Facts, hasQuorum, leaderOf } from './facts.js';
import type { Check, Finding } from './finding.js';

const CHECKS: readonly Check[] = [
  checkIncarnations,
  checkClusters,
  checkQuorum,
  checkCorruption,
  checkSpace,
  checkAnonymousMemory,
  checkEndpoints,
  checkMembers,
  checkReads,
  checkLinks,
  checkAutopilot,
  checkRecoveries,
  checkHashes,
  checkBackup,
  checkCertificates,
  checkCertificateDemands,
  checkExposure,
  checkPeerTrust,
  checkAudit,
  checkProgress,
  checkDisks,
  checkStability,
  checkPlacement,
  checkClocks,
  checkVersions,
  checkSettings,
  checkLimits,
  checkRefusals,
];

/** The commands that change the cluster, and so need a leader. */
const CHANGE = /^(member (add|remove|promote)|compaction|alarm|user|auth|downgrade) /;

export function diagnose(facts: Facts): Finding[] {
  const obstacle = obstacleOf(facts);
  const findings = CHECKS.flatMap((check) => check(facts)).map((finding): Finding => {
    if (obstacle === undefined || !finding.commands.some((command) => CHANGE.test(command))) return finding;
    return { ...finding, variant: 'later', remedy: obstacle, commands: [] };
  });
  const rank = ({ severity }: Finding): number => (severity === 'error' ? 0 : 1);
  return findings.sort((a, b) => rank(a) - rank(b));
}

/** What an operator should know, although it may be intended. */
export function notesOf(facts: Facts): Finding[] {
  return [noteReleases, notePlainBackup, noteRefusals, noteSpace, noteDisks].flatMap((note) => note(facts));
}

/** Why no change can be advised now. */
function obstacleOf(facts: Facts): string | undefined {
  if (isSplit(facts))
    return 'Change nothing while the members belong to separate clusters. Run doctor again when only one cluster is left.';
  if (hasQuorum(facts) && leaderOf(facts) !== undefined) return undefined;
  return 'This cannot be changed without a leader. Run doctor again when the cluster has one.';
}
