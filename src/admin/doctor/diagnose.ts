/** All checks, errors first. */
import { checkAudit } from './checks/audit.ts';
import { checkAutopilot } from './checks/autopilot.ts';
import { checkBackup, notePlainBackup } from './checks/backup.ts';
import { checkCertificateDemands } from './checks/certificate-demands.ts';
import { checkCertificates } from './checks/certificates.ts';
import { checkClocks } from './checks/clocks.ts';
import { checkClusters } from './checks/clusters.ts';
import { checkDisks, noteDisks } from './checks/disks.ts';
import { checkExposure, checkPeerTrust } from './checks/exposure.ts';
import { checkCorruption, checkHashes } from './checks/hashes.ts';
import { checkIncarnations, isSplit } from './checks/incarnations.ts';
import { checkLimits } from './checks/limits.ts';
import { checkLinks } from './checks/links.ts';
import { checkEndpoints, checkMembers } from './checks/members.ts';
import { checkAnonymousMemory } from './checks/memory.ts';
import { checkPlacement } from './checks/placement.ts';
import { checkProgress } from './checks/progress.ts';
import { checkQuorum } from './checks/quorum.ts';
import { checkReads } from './checks/reads.ts';
import { checkRecoveries } from './checks/recoveries.ts';
import { checkRefusals, noteRefusals } from './checks/refusals.ts';
import { checkRotation } from './checks/rotation.ts';
import { checkSettings } from './checks/settings.ts';
import { checkSpace, noteSpace } from './checks/space.ts';
import { checkStability } from './checks/stability.ts';
import { checkVersions, noteReleases } from './checks/versions.ts';
import { type Facts, hasQuorum, leaderOf } from './facts.ts';
import type { Check, Finding } from './finding.ts';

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
  checkRotation,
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
