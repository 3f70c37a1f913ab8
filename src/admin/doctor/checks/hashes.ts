/** Members whose keys differ at the same revision, and the alarm CORRUPT. */
import { replacement, saveSnapshot, throughSoundMembers } from '../commands.ts';
import { alarmed, conditionOf, type Facts, isQuoin, type MemberFacts, nameOf, quorumOf } from '../facts.ts';
import type { Finding } from '../finding.ts';
import { groupsOf } from '../groups.ts';

type Advice = Pick<Finding, 'remedy' | 'commands' | 'variant'>;

interface Comparison {
  /** The members whose hashes are comparable, grouped by hash, the largest group first. */
  readonly groups: readonly (readonly MemberFacts[])[];
  /** The group that holds a majority of all voters. Without one, nobody can be blamed: the leader may be the damaged member. */
  readonly right: readonly MemberFacts[] | undefined;
}

function compare(facts: Facts): Comparison {
  // The alarm stops all writes, so members that have applied everything must then also have the same revision.
  const isStill = alarmed(facts, 'CORRUPT').length > 0 && facts.members.every(({ lag }) => !lag);
  const sets = groupsOf(facts.members, ({ hash }) => hash && `${hash.revision} ${hash.compactRevision}`).map(
    (set) => groupsOf(set, ({ hash, status }) => `${hash!.hash} ${isStill ? status?.header?.revision : ''}`),
  );
  const groups = sets.find((set) => set.length > 1) ?? sets[0] ?? [];
  const right = groups.find((group) => group.filter(({ isLearner }) => !isLearner).length >= quorumOf(facts));
  return { groups, right };
}

/** The members that differ from a majority, and those that the alarm names and that cannot be compared with it. */
export function damagedMembers(facts: Facts): MemberFacts[] {
  const { groups, right } = compare(facts);
  if (right === undefined) return [];
  const named = alarmed(facts, 'CORRUPT');
  const compared = groups.flat();
  return facts.members.filter((member) =>
    compared.includes(member)
      ? !right.includes(member)
      : member.status === undefined && named.includes(member.id),
  );
}

/**
 * True while the data may be wrong. Compacting would then destroy evidence, and `alarm disarm` would disarm CORRUPT
 * too.
 */
export function isDataInDoubt(facts: Facts): boolean {
  const raised = alarmed(facts, 'CORRUPT').length > 0;
  return compare(facts).groups.length > 1 || (raised && adviceFor(facts).variant !== 'stale');
}

export function checkHashes(facts: Facts): Finding[] {
  const { groups, right } = compare(facts);
  if (groups.length < 2) return [];
  const namesOf = (group: readonly MemberFacts[]): string => group.map(nameOf).join(', ');
  const hashes = groups.map((group) => `${namesOf(group)}: ${group[0]!.hash!.hash}`).join('; ');
  const where = `at revision ${groups[0]![0]!.hash!.revision} (hashes: ${hashes})`;
  const isAlarmed = alarmed(facts, 'CORRUPT').length > 0;
  return [
    {
      severity: 'error',
      code: 'hashes-differ',
      subjects: groups.flatMap((group) => (group === right ? [] : group.map(nameOf))),
      problem: `the keys differ ${right === undefined ? 'from each other' : `from those of ${namesOf(right)}`} ${where}`,
      reason: 'The result of a read depends on which member serves it.',
      ...(isAlarmed ? { remedy: 'Follow the steps for the alarm CORRUPT.', commands: [] } : adviceFor(facts)),
    },
  ];
}

export function checkCorruption(facts: Facts): Finding[] {
  const named = alarmed(facts, 'CORRUPT');
  if (named.length === 0) return [];
  const advice = adviceFor(facts);
  const damaged = damagedMembers(facts);
  const accused = facts.members.filter(({ id }) => named.includes(id));
  const { right = [] } = compare(facts);
  const innocent = accused.filter((member) => right.includes(member)).map(nameOf);
  const correction =
    innocent.length === 0
      ? ''
      : `; the alarm names ${innocent.join(', ')}, but the data there matches the majority's`;
  const problem =
    advice.variant === 'stale'
      ? 'the alarm CORRUPT is still raised, although the members have the same keys'
      : damaged.length > 0
        ? `the member's data differs from the other members' (alarm CORRUPT)${correction}`
        : "the members' data was found to differ (alarm CORRUPT)";
  return [
    {
      severity: 'error',
      code: 'alarm-corrupt',
      subjects: damaged.map(nameOf),
      problem,
      reason: 'The cluster accepts no writes until the alarm is disarmed.',
      ...advice,
    },
  ];
}

function adviceFor(facts: Facts): Advice {
  const { groups, right } = compare(facts);
  const damaged = damagedMembers(facts);
  const named = alarmed(facts, 'CORRUPT');
  const disarm = named.length === 0 ? [] : [`alarm disarm${throughSoundMembers(facts, damaged)}`];
  if (damaged.length > 0) {
    const healsItself = named.length === 0 && [...damaged, ...right!].every(isQuoin);
    const keep = damaged.every((member) => conditionOf(member) !== undefined)
      ? 'run "quoinutl copies set-aside --data-dir DIR"'
      : 'move its data directory aside';
    return {
      remedy: `${healsItself ? 'A Quoin member repairs itself from its peers after the next comparison (--corrupt-check-time). If you cannot wait, save' : 'Save'} a snapshot from a member with correct data, and replace the damaged member. Stop it, ${keep}, and start it with the settings that "member add" prints:`,
      commands: [saveSnapshot(facts, right![0]), ...replacement(facts, damaged), ...disarm],
    };
  }
  if (groups.length > 1) {
    return {
      variant: 'undecided',
      remedy:
        'No majority of the members has the same hash, so it is not known which data is correct. Do not remove a member yet. Start any member that is down, and run doctor again. Save each version of the data:',
      commands: groups.map(([member]) => saveSnapshot(facts, member, `backup-${member!.id.toString(16)}.db`)),
    };
  }
  if (
    right !== undefined &&
    facts.members.every((member) => member.status === undefined || right.includes(member))
  ) {
    return { variant: 'stale', remedy: 'Disarm the alarm:', commands: disarm };
  }
  return {
    variant: 'undecided',
    remedy:
      'The alarm may name a healthy member, because a leader with damaged data reports its followers as corrupt. Do not remove a member until you have compared the hashes of all members:',
    commands: ['doctor --hashes --command-timeout=10m'],
  };
}
