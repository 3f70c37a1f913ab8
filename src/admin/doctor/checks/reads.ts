/** Members that run and are connected, but fail their clients or keep them waiting. */
import {
  alarmed,
  type Facts,
  hasQuorum,
  idlePhaseOf,
  isAlive,
  type MemberFacts,
  muteEndpointOf,
  nameOf,
} from '../facts.ts';
import type { Finding } from '../finding.ts';
import { isDiskStalled } from './disks.ts';
import { isSplit } from './incarnations.ts';

/** A read takes two round trips between the members, which is less than this even between continents. */
export const SLOW_READ_MS = 1000;

const REMEDY =
  'Check its CPU and its disk, and then the network between it and the leader for lost packets, too little bandwidth or a wrong MTU. See "A link is broken" in docs/OPERATING.md.';

export function checkReads(facts: Facts): Finding[] {
  // Each of these fails reads too, and has a finding that names the cause.
  if (!hasQuorum(facts) || isSplit(facts) || alarmed(facts, 'CORRUPT').length > 0) return [];
  return facts.members
    .filter((member) => isAlive(facts, member) && idlePhaseOf(member) === undefined && !isDiskStalled(member))
    .flatMap((member) => mute(member) ?? failed(member) ?? slow(member) ?? []);
}

/** With authentication, even the status needs a token, which a member that is behind does not know. */
function mute(member: MemberFacts): Finding | undefined {
  const endpoint = muteEndpointOf(member);
  if (endpoint?.state !== 'silent' && endpoint?.state !== 'denied') return undefined;
  return notServing(member, `is running, but does not report its status: ${endpoint.problem}`);
}

function failed(member: MemberFacts): Finding | undefined {
  const { read } = member;
  if (read === undefined || read.problem === '') return undefined;
  return notServing(member, `does not serve a linearizable read: ${read.problem}`);
}

function notServing(member: MemberFacts, problem: string): Finding {
  return {
    severity: 'error',
    code: 'read-fails',
    subjects: [nameOf(member)],
    problem,
    reason: "Its clients' requests fail, and the cluster may be unable to spare another member.",
    remedy: REMEDY,
    commands: [],
  };
}

function slow(member: MemberFacts): Finding | undefined {
  const { read } = member;
  if (read === undefined || read.ms < SLOW_READ_MS) return undefined;
  return {
    severity: 'warning',
    code: 'read-slow',
    subjects: [nameOf(member)],
    problem: `a linearizable read took ${Math.round(read.ms)} ms`,
    reason: "Its clients' reads and writes wait at least as long, and may time out.",
    remedy: REMEDY,
    commands: [],
  };
}
