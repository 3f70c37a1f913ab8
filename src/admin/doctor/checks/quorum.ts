/** Checks the quorum, the leader, and how many more failures the cluster can tolerate. */
import { saveSnapshot, throughSoundMembers } from '../commands.ts';
import { rejectionOf } from '../evidence.ts';
import { type Facts, isAlive, leaderOf, nameOf, quorumOf, votersOf } from '../facts.ts';
import type { Finding } from '../finding.ts';
import { hasAutopilot, wantsMoreVoters } from './autopilot.ts';
import { damagedMembers } from './hashes.ts';
import { withoutLogin, withoutMajority } from './majority.ts';

export function checkQuorum(facts: Facts): Finding[] {
  const voters = votersOf(facts);
  if (voters.length === 0) {
    const isLeaderless = facts.endpoints.some(({ state }) => state === 'leaderless');
    return isLeaderless ? [withoutLogin(facts.endpoints) ?? noLeader()] : [];
  }
  const alive = voters.filter((member) => isAlive(facts, member));
  const missing = voters.filter((member) => !alive.includes(member)).map(nameOf);
  const quorum = quorumOf(facts);
  const count = `${alive.length} of ${voters.length} voting members`;
  if (alive.length < quorum) return rejectionOf(facts) === undefined ? [withoutMajority(facts)] : [];
  if (leaderOf(facts) === undefined) return [noLeader()];
  const findings = membersWithoutLeader(facts);
  if (alive.length === quorum && missing.length > 0) findings.push(quorumAtRisk(facts, count, missing));
  // A member that is missing, damaged or waiting for its promotion has a finding that changes the count anyway.
  const isSettled = alive.length === facts.members.length && damagedMembers(facts).length === 0;
  if (isSettled && voters.length % 2 === 0 && !wantsMoreVoters(facts))
    findings.push(evenVoters(facts, voters.length));
  return findings;
}

function quorumAtRisk(facts: Facts, count: string, missing: readonly string[]): Finding {
  return {
    severity: 'error',
    code: 'quorum-at-risk',
    subjects: missing,
    problem: `only ${count} respond`,
    reason: 'If one more member fails, the cluster loses its quorum.',
    remedy: 'Bring the missing members back before you change anything else. Save a snapshot now:',
    commands: [saveSnapshot(facts)],
  };
}

function noLeader(): Finding {
  return {
    severity: 'error',
    code: 'no-leader',
    subjects: [],
    problem: 'no member has a leader',
    reason: 'The cluster cannot serve writes or linearizable reads.',
    remedy:
      'A majority is running, so the members probably cannot reach each other. Check their peer URLs and firewalls, and search their logs for "lost leader".',
    commands: [],
  };
}

/** A partitioned member still responds, from its last known state. */
function membersWithoutLeader(facts: Facts): Finding[] {
  const lost = facts.members.filter(
    ({ status, endpoints }) => status?.leader === 0n || endpoints.some(({ state }) => state === 'leaderless'),
  );
  if (lost.length === 0) return [];
  return [
    {
      severity: 'error',
      code: 'member-without-leader',
      subjects: lost.map(nameOf),
      problem: 'has no leader, although the other members have one',
      reason: 'It refuses writes, and its serializable reads become stale.',
      remedy: 'Check the network between this member and the others, on the peer ports.',
      commands: [`member list${throughSoundMembers(facts)}`],
    },
  ];
}

const BY_AUTOPILOT = {
  variant: 'autopilot',
  remedy:
    'Give the autopilot an odd number of desired members, in --initial-cluster, --autopilot-size or --autopilot-size-file. It then adds or removes a member.',
  commands: [],
};

function evenVoters(facts: Facts, count: number): Finding {
  return {
    severity: 'warning',
    code: 'even-voters',
    subjects: [],
    problem: `the cluster has ${count} voting members`,
    reason: `A cluster of ${count} tolerates no more failures than a cluster of ${count - 1}, and has more members that can fail.`,
    remedy: 'Add or remove one member. With a cluster file, run "quoin join" on a new host. Otherwise run:',
    commands: ['member add NAME --peer-urls=URL'],
    ...(hasAutopilot(facts) && BY_AUTOPILOT),
  };
}
