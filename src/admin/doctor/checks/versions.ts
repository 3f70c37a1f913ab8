/** Members of different versions or releases. */
import { type Facts, type MemberFacts, nameOf, releaseOf } from '../facts.ts';
import type { Finding } from '../finding.ts';
import { isBackupLearner } from './backup.ts';

/** Undefined unless the members differ. One whose value is unknown is left out. */
function differences(
  members: readonly MemberFacts[],
  valueIn: (member: MemberFacts) => string | undefined,
): { subjects: string[]; shown: string } | undefined {
  const groups = new Map<string, string[]>();
  for (const member of members) {
    const value = valueIn(member);
    if (value !== undefined) groups.set(value, [...(groups.get(value) ?? []), nameOf(member)]);
  }
  if (groups.size < 2) return undefined;
  const shown = [...groups].map(([value, names]) => `${names.join(', ')}: ${value}`).join('; ');
  return { subjects: [...groups.values()].flat(), shown };
}

const withoutBackupLearners = (facts: Facts): MemberFacts[] =>
  facts.members.filter((member) => !isBackupLearner(facts, member));

export function noteReleases(facts: Facts): Finding[] {
  const releases = differences(withoutBackupLearners(facts), releaseOf);
  if (releases === undefined) return [];
  return [
    {
      severity: 'note',
      code: 'releases-differ',
      subjects: [],
      problem: `the members run different releases (${releases.shown})`,
      reason: 'They work together, but each member has only the fixes and features of its own release.',
      remedy: 'Unless this is intended, finish the upgrade one member at a time, with the leader last.',
      commands: [],
    },
  ];
}

export function checkVersions(facts: Facts): Finding[] {
  const { members } = facts;
  const versions = differences(withoutBackupLearners(facts), ({ status }) => status?.version);
  const downgrade = members.find(({ status }) => status?.downgradeInfo?.enabled === true)?.status;
  const findings: Finding[] = [];
  if (versions !== undefined) {
    findings.push({
      severity: 'warning',
      code: 'versions-differ',
      subjects: versions.subjects,
      problem: `the members run different versions (${versions.shown})`,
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
