/** Members whose keys are not the same at the same revision. */
import { replacement, saveSnapshot } from '../commands.js';
import { type Facts, leaderOf, type MemberFacts, nameOf } from '../facts.js';
import type { Finding } from '../finding.js';

export function checkHashes(facts: Facts): Finding[] {
  const groups = comparable(facts.members).map(byHash);
  return groups.flatMap((hashes) => (hashes.length < 2 ? [] : [different(facts, hashes)]));
}

/** Groups the members whose hashes have the same revision and compact revision. */
function comparable(members: readonly MemberFacts[]): MemberFacts[][] {
  return grouped(members, ({ hash }) =>
    hash === undefined ? undefined : `${hash.revision} ${hash.compactRevision}`,
  );
}

function byHash(members: readonly MemberFacts[]): MemberFacts[][] {
  return grouped(members, ({ hash }) => String(hash!.hash));
}

function grouped(
  members: readonly MemberFacts[],
  keyOf: (member: MemberFacts) => string | undefined,
): MemberFacts[][] {
  const groups = new Map<string, MemberFacts[]>();
  for (const member of members) {
    const key = keyOf(member);
    if (key !== undefined) groups.set(key, [...(groups.get(key) ?? []), member]);
  }
  return [...groups.values()];
}

/** The majority is assumed to be right, and the leader breaks a tie. */
function different(facts: Facts, hashes: readonly MemberFacts[][]): Finding {
  const leader = leaderOf(facts);
  const weight = (group: readonly MemberFacts[]): number =>
    group.length + (leader !== undefined && group.includes(leader) ? 0.5 : 0);
  const [right, ...wrong] = [...hashes].sort((a, b) => weight(b) - weight(a)) as [
    MemberFacts[],
    ...MemberFacts[][],
  ];
  const shown = [right, ...wrong].map((group) => `${group.map(nameOf).join(', ')}: ${group[0]!.hash!.hash}`);
  return {
    severity: 'error',
    code: 'hashes-differ',
    subjects: wrong.flat().map(nameOf),
    problem: `the keys differ from those of ${right.map(nameOf).join(', ')} at revision ${right[0]!.hash!.revision} (hashes: ${shown.join('; ')})`,
    reason: 'The result of a read depends on which member serves it.',
    remedy:
      'Save a snapshot from a member with correct data, and replace the others using empty data directories:',
    commands: [saveSnapshot(facts, right[0]), ...wrong.flat().flatMap(replacement)],
  };
}
