/** Members of different versions. */
import { type Facts, nameOf } from '../facts.js';
import type { Finding } from '../finding.js';
import { isBackupLearner } from './backup.js';

export function checkVersions(facts: Facts): Finding[] {
  const { members } = facts;
  const byVersion = new Map<string, string[]>();
  for (const member of members) {
    if (member.status === undefined || isBackupLearner(facts, member)) continue;
    const { version } = member.status;
    byVersion.set(version, [...(byVersion.get(version) ?? []), nameOf(member)]);
  }
  const downgrade = members.find(({ status }) => status?.downgradeInfo?.enabled === true)?.status;
  const findings: Finding[] = [];
  if (byVersion.size > 1) {
    const shown = [...byVersion].map(([version, names]) => `${names.join(', ')}: ${version}`);
    findings.push({
      severity: 'warning',
      code: 'versions-differ',
      subjects: [...byVersion.values()].flat(),
      problem: `the members run different versions (${shown.join('; ')})`,
      reason:
        'The cluster offers only the features of its oldest member. Mixed versions are intended only for upgrades.',
      remedy: 'Finish the upgrade one member at a time, with the leader last.',
      commands: [],
    });
  }
  if (downgrade !== undefined) {
    findings.push({
      severity: 'warning',
      code: 'downgrade-under-way',
      subjects: [],
      problem: `a downgrade to ${downgrade.downgradeInfo!.targetVersion} is in progress`,
      reason: 'Features of newer versions are disabled until it finishes.',
      remedy: 'Replace the program on each member, or cancel the downgrade:',
      commands: ['downgrade cancel'],
    });
  }
  return findings;
}
