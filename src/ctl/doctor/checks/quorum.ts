/** The majority, its leader, and the failures that it can still bear. */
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
    problem: `${count} answer; ${quorum} are needed`,
    reason: 'Nothing can be written, and no linearizable read is answered.',
    remedy:
      'Start the missing ones. If their disks are lost for good, start one of those left once with --force-new-cluster, or restore a snapshot.',
    commands: [],
  };
}

function quorumAtRisk(facts: Facts, count: string, missing: readonly string[]): Finding {
  return {
    severity: 'error',
    code: 'quorum-at-risk',
    subjects: missing,
    problem: `only ${count} answer`,
    reason: 'If one more is lost, the cluster stops.',
    remedy: 'Bring the missing ones back, or replace them, before anything else; save a snapshot now:',
    commands: [saveSnapshot(facts)],
  };
}

function noLeader(): Finding {
  return {
    severity: 'error',
    code: 'no-leader',
    subjects: [],
    problem: 'no member knows a leader',
    reason: 'Nothing can be written, and no linearizable read is answered.',
    remedy:
      'A majority answers, so the members do not reach one another: look at their peer URLs, at firewalls between them, and at "lost leader" in their logs.',
    commands: ['member list'],
  };
}

/** A member cut off from the others still answers, from what it had. */
function membersWithoutLeader({ members }: Facts): Finding[] {
  const lost = members.filter(({ status }) => status !== undefined && status.leader === 0n);
  if (lost.length === 0) return [];
  return [
    {
      severity: 'error',
      code: 'member-without-leader',
      subjects: lost.map(nameOf),
      problem: 'knows no leader, though the others have one',
      reason: 'It refuses writes, and serializable reads from it grow old.',
      remedy: 'Look at the network between it and the others, on the ports of the peer URLs.',
      commands: ['member list'],
    },
  ];
}

function evenVoters(count: number): Finding {
  return {
    severity: 'warning',
    code: 'even-voters',
    subjects: [],
    problem: `${count} members vote`,
    reason: `A cluster of ${count} can lose no more members than one of ${count - 1}, and is likelier to lose one.`,
    remedy: 'Add one more, or take one out:',
    commands: ['member add NAME --peer-urls=URL'],
  };
}
