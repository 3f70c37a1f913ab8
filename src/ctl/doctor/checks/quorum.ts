/** Checks the quorum, the leader, and how many more failures the cluster can tolerate. */
import { saveSnapshot } from '../commands.js';
import { type Facts, isAlive, leaderOf, nameOf, quorumOf, votersOf } from '../facts.js';
import type { Finding } from '../finding.js';

export function checkQuorum(facts: Facts): Finding[] {
  const voters = votersOf(facts);
  if (voters.length === 0) return [];
  const alive = voters.filter((member) => isAlive(facts, member));
  const missing = voters.filter((member) => !alive.includes(member)).map(nameOf);
  const quorum = quorumOf(facts);
  const count = `${alive.length} of ${voters.length} voting members`;
  if (alive.length < quorum) return [quorumLost(count, quorum, missing)];
  if (leaderOf(facts) === undefined) return [noLeader()];
  const findings = membersWithoutLeader(facts);
  if (alive.length === quorum && missing.length > 0) findings.push(quorumAtRisk(facts, count, missing));
  if (voters.length % 2 === 0) findings.push(evenVoters(voters.length));
  return findings;
}

function quorumLost(count: string, quorum: number, missing: readonly string[]): Finding {
  return {
    severity: 'error',
    code: 'quorum-lost',
    subjects: missing,
    problem: `${count} respond; ${quorum} are needed`,
    reason: 'The cluster cannot serve writes or linearizable reads.',
    remedy:
      'Start the missing members. If their disks are permanently lost, start one survivor once with --force-new-cluster, or restore a snapshot.',
    commands: [],
  };
}

function quorumAtRisk(facts: Facts, count: string, missing: readonly string[]): Finding {
  return {
    severity: 'error',
    code: 'quorum-at-risk',
    subjects: missing,
    problem: `only ${count} respond`,
    reason: 'If one more member fails, the cluster loses its quorum.',
    remedy: 'Restart or replace the missing members before you change anything else. Save a snapshot now:',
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
    commands: ['member list'],
  };
}

/** A partitioned member still responds, from its last known state. */
function membersWithoutLeader({ members }: Facts): Finding[] {
  const lost = members.filter(({ status }) => status !== undefined && status.leader === 0n);
  if (lost.length === 0) return [];
  return [
    {
      severity: 'error',
      code: 'member-without-leader',
      subjects: lost.map(nameOf),
      problem: 'has no leader, although the other members have one',
      reason: 'It refuses writes, and its serializable reads become stale.',
      remedy: 'Check the network between this member and the others, on the peer ports.',
      commands: ['member list'],
    },
  ];
}

function evenVoters(count: number): Finding {
  return {
    severity: 'warning',
    code: 'even-voters',
    subjects: [],
    problem: `the cluster has ${count} voting members`,
    reason: `A cluster of ${count} tolerates no more failures than a cluster of ${count - 1}, and has more members that can fail.`,
    remedy: 'Add or remove one member:',
    commands: ['member add NAME --peer-urls=URL'],
  };
}
