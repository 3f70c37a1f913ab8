/** Reports raised alarms. */
import { replacement, saveSnapshot } from '../commands.js';
import { type Facts, leaderOf, type MemberFacts, nameOf } from '../facts.js';
import type { Finding } from '../finding.js';

/** The form in which a member's status lists an alarm. */
const ALARM = /memberID:(\d+)\s+alarm:(\w+)/;

export function checkAlarms(facts: Facts): Finding[] {
  const texts = new Set(facts.members.flatMap(({ status }) => status?.errors ?? []));
  const alarms = [...texts].flatMap((text) => {
    const match = ALARM.exec(text);
    return match === null ? [] : [{ id: BigInt(match[1]!), kind: match[2]! }];
  });
  const on = (kind: string): (MemberFacts | undefined)[] =>
    alarms
      .filter((alarm) => alarm.kind === kind)
      .map(({ id }) => facts.members.find((member) => member.id === id));
  const [full, corrupt] = [on('NOSPACE'), on('CORRUPT')];
  const findings: Finding[] = [];
  if (full.length > 0) findings.push(noSpace(facts, full));
  if (corrupt.length > 0) findings.push(corruption(facts, corrupt));
  return findings;
}

function noSpace(facts: Facts, members: readonly (MemberFacts | undefined)[]): Finding {
  const revision = leaderOf(facts)?.status?.header?.revision ?? 'REVISION';
  return {
    severity: 'error',
    code: 'alarm-nospace',
    subjects: namesOf(members),
    problem: 'the database has reached its quota (alarm NOSPACE)',
    reason: 'The cluster accepts only reads and deletes until the alarm is disarmed.',
    remedy: 'Delete what you do not need, then compact, defragment and disarm the alarm:',
    commands: [`compaction ${revision} --physical`, 'defrag --cluster', 'alarm disarm'],
  };
}

function corruption(facts: Facts, members: readonly (MemberFacts | undefined)[]): Finding {
  const known = members.filter((member) => member !== undefined);
  const right = facts.members.find((member) => member.status !== undefined && !known.includes(member));
  return {
    severity: 'error',
    code: 'alarm-corrupt',
    subjects: namesOf(members),
    problem: "the member's data differs from the other members' (alarm CORRUPT)",
    reason: 'The cluster accepts no writes until the alarm is disarmed.',
    remedy:
      'Save a snapshot from a member with correct data, replace the corrupt member using an empty data directory, and disarm the alarm:',
    commands: [saveSnapshot(facts, right), ...known.flatMap(replacement), 'alarm disarm'],
  };
}

function namesOf(members: readonly (MemberFacts | undefined)[]): string[] {
  return members.map((member) => (member === undefined ? 'a former member' : nameOf(member)));
}
