/** Reports members that were never started, do not respond, or advertise wrong URLs. */
import { shellWord } from '../../../base/stdx/index.ts';
import { isBalancer } from '../balancers.ts';
import { addition, replacement, throughSoundMembers } from '../commands.ts';
import { isKnownDown, mayBeCutOff } from '../evidence.ts';
import type { EndpointFacts, Facts, MemberFacts } from '../facts.ts';
import {
  conditionOf,
  hasQuorum,
  idlePhaseOf,
  isAlive,
  isQuoin,
  isSkipped,
  leaderOf,
  nameOf,
} from '../facts.ts';
import type { Finding } from '../finding.ts';
import { addressKey, hostOf, isLoopback } from '../hosts.ts';
import { damagedMembers } from './hashes.ts';
import { notServing } from './recoveries.ts';

export function checkMembers(facts: Facts): Finding[] {
  const inside = facts.members.filter((member) => hasInternalName(facts, member));
  // If a member responds at its advertised URL, clients are meant to be here too.
  const isOutside = inside.length > 0 && !facts.members.some(respondsAsAdvertised);
  const findings = facts.members.flatMap((member) => {
    if (idlePhaseOf(member) !== undefined) return [notServing(nameOf(member), conditionOf(member))];
    if (member.name === '' && member.clientUrls.length === 0) return [unstarted(facts, member)];
    if (isSkipped(member, facts) && !isAlive(facts, member)) return [skipped(member)];
    // The finding about the quorum or the leader covers a member that cannot authenticate clients.
    if (member.endpoints.some(({ state }) => state === 'leaderless')) return [];
    const denial = member.endpoints.find(({ state }) => state === 'denied');
    if (denial !== undefined && !isAlive(facts, member)) return [denied(denial)];
    const isRefused =
      member.status === undefined && member.endpoints.some(({ state }) => state === 'refused');
    if (isRefused || !isAlive(facts, member)) return [down(facts, member)];
    if (isOutside && inside.includes(member)) return [];
    return [...wrongUrls(facts, member), ...loopbackUrls(facts, member)];
  });
  return isOutside ? [...findings, internalNames(inside)] : findings;
}

function advertisedEndpoints({ clientUrls, endpoints }: MemberFacts): EndpointFacts[] {
  const advertised = new Set(clientUrls.map(addressKey));
  return endpoints.filter(({ endpoint }) => advertised.has(addressKey(endpoint)));
}

function respondsAsAdvertised(member: MemberFacts): boolean {
  return advertisedEndpoints(member).some(({ status }) => status !== undefined);
}

/** The member advertises the name by which its peers reach it, which is unknown here, as outside a network of containers. */
function hasInternalName(facts: Facts, member: MemberFacts): boolean {
  const endpoints = advertisedEndpoints(member);
  return (
    facts.members.length > 1 &&
    isAlive(facts, member) &&
    endpoints.every(({ failure }) => failure === 'unknown-host') &&
    endpoints.some(({ endpoint }) => member.peerUrls.some((url) => hostOf(url) === hostOf(endpoint)))
  );
}

function internalNames(members: readonly MemberFacts[]): Finding {
  const unchecked = members.filter(({ status }) => status === undefined).map(nameOf);
  const gap =
    unchecked.length === 0 ? '' : ` The data and disks of ${unchecked.join(', ')} were not checked.`;
  return {
    severity: 'warning',
    code: 'advertised-url-internal',
    subjects: members.map(nameOf),
    problem: `advertised by names that resolve only within the cluster's network: ${members.flatMap(({ clientUrls }) => clientUrls).join(', ')}`,
    reason: `Clients outside that network cannot use the addresses in the member list.${gap}`,
    remedy: 'Give those clients the address of every member in --endpoints, or run them within that network.',
    commands: [],
  };
}

/** Endpoints that belong to no member that is known. */
export function checkEndpoints(facts: Facts): Finding[] {
  const known = new Set(
    facts.members
      .flatMap(({ endpoints }) => endpoints)
      .filter(({ endpoint }) => !isBalancer(facts.members, endpoint)),
  );
  const lost = facts.endpoints.filter((each) => each.status === undefined && !known.has(each));
  const findings = lost
    .filter(({ state }) => state !== 'leaderless')
    .flatMap((each) => {
      if (each.state === 'not-serving') return idleEndpoint(facts, each);
      return each.state === 'denied' ? denied(each) : unreachable(facts, each);
    });
  const learner = facts.endpoints.find(({ status }) => status?.isLearner);
  return facts.members.length === 0 && learner !== undefined ? [onlyLearner(learner), ...findings] : findings;
}

/** A member that is known by its peers has its own finding. */
function idleEndpoint({ members, endpoints }: Facts, { endpoint, condition }: EndpointFacts): Finding[] {
  if (members.some((member) => member.name === condition!.name && idlePhaseOf(member) !== undefined))
    return [];
  const finding = notServing(
    condition!.name === '' ? endpoint : `${condition!.name} at ${endpoint}`,
    condition,
  );
  return [endpoints.some(({ status }) => status !== undefined) ? finding : { ...finding, severity: 'error' }];
}

function onlyLearner({ endpoint, status }: EndpointFacts): Finding {
  const finding = {
    severity: 'error',
    code: 'endpoint-is-learner',
    subjects: [endpoint],
    commands: [],
  } as const;
  // A standby reports itself as a learner without a member ID.
  if (status?.header?.memberId === 0n) {
    return {
      ...finding,
      variant: 'standby',
      problem: 'is a standby, which is not a member of the cluster',
      reason: 'The cluster cannot be diagnosed through it.',
      remedy: "Set --endpoints to the members. The standby's /health reports its lag.",
    };
  }
  return {
    ...finding,
    problem: 'is a learner, which does not list the members',
    reason: 'The cluster cannot be diagnosed without that list.',
    remedy: 'Add a voting member to --endpoints.',
  };
}

function denied({ endpoint, problem }: EndpointFacts): Finding {
  return {
    severity: 'error',
    code: 'login-needed',
    subjects: [endpoint],
    problem: `the member does not report its status: ${problem}`,
    reason: 'The cluster cannot be diagnosed without it.',
    remedy: 'Run the command as a user with the root role:',
    commands: ['doctor --user=root'],
  };
}

function skipped(member: MemberFacts): Finding {
  return {
    severity: 'warning',
    code: 'member-not-asked',
    subjects: [nameOf(member)],
    problem: `advertises only ${member.clientUrls.join(', ')}, without TLS, so your credentials were not sent there`,
    reason: 'It may be down, because no other member reports a connection to it.',
    remedy:
      'Add one of its addresses to --endpoints. If that address begins with http://, your credentials are sent in plain text.',
    commands: [],
  };
}

function unreachable({ members }: Facts, { endpoint, state, problem }: EndpointFacts): Finding {
  const isShared = isBalancer(members, endpoint);
  const isStranger = members.length > 0 && state === 'closed' && !isShared;
  const remedy = isShared
    ? 'Several members advertise it. Check the load balancer there, which should use /readyz as its health check.'
    : REMEDIES[state as keyof typeof REMEDIES];
  return {
    severity: 'error',
    code: 'endpoint-unreachable',
    subjects: [endpoint],
    problem: `${LOOKS[state as keyof typeof LOOKS]}: ${problem}`,
    reason: 'Clients that use this endpoint cannot connect to it.',
    remedy: isStranger
      ? 'Start the member, or remove it from --endpoints. This command lists the current members:'
      : remedy,
    commands: isStranger ? ['member list'] : [],
  };
}

function unstarted(facts: Facts, member: MemberFacts): Finding {
  return {
    severity: 'warning',
    code: 'member-unstarted',
    subjects: [nameOf(member)],
    problem: `was added for ${member.peerUrls.join(', ')}, but never started`,
    reason: member.isLearner
      ? 'It holds no data until it runs.'
      : 'It counts towards the size of the quorum, but cannot vote.',
    remedy: 'Start it with the settings that "member add" printed, or remove it:',
    commands: [`member remove ${member.id.toString(16)}${throughSoundMembers(facts)}`],
  };
}

const LOOKS = {
  closed: 'is not running or is unreachable',
  silent: 'does not respond',
  refused: 'is listening, but the handshake fails',
} as const;

const REMEDIES = {
  closed: 'Check the end of its log for the cause, such as a full disk, and start it again.',
  silent:
    'A member serves no clients while it starts, waits for a majority, or repairs its data from its peers, and new connections may wait while its memory is full. Check its log and the network, and restart it only if it makes no progress.',
  refused:
    'If it uses TLS, use an https:// endpoint and pass its CA with --cacert. If it requires a client certificate, add --cert and --key. A member also closes new connections when it is short of memory or file descriptors, and then logs "too many open connections".',
} as const;

function down(facts: Facts, member: MemberFacts): Finding {
  const states = member.endpoints.map((each) => each.state);
  const state = states.includes('refused') ? 'refused' : states.includes('silent') ? 'silent' : 'closed';
  const finding = {
    severity: 'error',
    code: `member-${state}`,
    subjects: [nameOf(member)],
    problem: `${LOOKS[state]}: ${problemsOf(member.endpoints)}`,
    reason: isAlive(facts, member)
      ? 'It is connected to the other members, but it cannot be checked from here.'
      : `The cluster has one replica ${member.isLearner ? '' : 'and one vote '}fewer.`,
    remedy: REMEDIES[state],
    commands: [],
  } as const;
  if (state === 'refused' && facts.seenFrom !== undefined) {
    const remedy = 'Check the files of --peer-cert-file and --peer-trusted-ca-file on both members.';
    return { ...finding, variant: 'peer', reason: 'The two members cannot exchange messages.', remedy };
  }
  const isUnknown = state === 'refused' || (mayBeCutOff(facts) && !isKnownDown(facts, member));
  if (isUnknown && !isAlive(facts, member)) {
    const reason = 'It cannot be checked from here, and may be working.';
    if (state === 'refused') return { ...finding, reason };
    return { ...finding, variant: 'unknown', reason, remedy: 'Check the network first, and then its log.' };
  }
  if (state === 'refused' || !hasQuorum(facts) || leaderOf(facts) === undefined) return finding;
  if (damagedMembers(facts).includes(member))
    return { ...finding, remedy: 'Follow the steps for the alarm CORRUPT.' };
  const autopilot = facts.members.some(isQuoin)
    ? ' With --autopilot or a cluster file, you only need to start it again. With a cluster file, you can also remove it, and run "quoin join" on a new host.'
    : '';
  const [remove, add] = replacement(facts, [member]) as [string, string];
  const lost = `${REMEDIES[state]} If its disk is lost, it must be replaced.${autopilot}`;
  if (facts.members.every((other) => other === member || isAlive(facts, other))) {
    return { ...finding, remedy: `${lost} To replace it by hand:`, commands: [remove, add] };
  }
  const later = `The cluster accepts a replacement ("${addition(member)}") only when no member is down.`;
  return { ...finding, remedy: `${lost} ${later} To remove it:`, commands: [remove] };
}

/** The member is alive, so if it does not respond at a URL, either the URL or the route to it is wrong. */
function wrongUrls({ members }: Facts, member: MemberFacts): Finding[] {
  return advertisedEndpoints(member).flatMap(({ endpoint, status, problem, condition }) => {
    if (isBalancer(members, endpoint)) return [];
    // A member of another cluster incarnation is at its address, but refuses this cluster's credentials.
    if (status === undefined && condition?.memberId === member.id.toString(16)) return [];
    if (status?.header?.memberId === member.id) return [];
    const what =
      status === undefined ? `but does not respond there: ${problem}` : 'where another member responds';
    return [
      {
        severity: 'error',
        code: 'advertised-url-wrong',
        subjects: [nameOf(member)],
        problem: `advertises ${endpoint}, ${what}`,
        reason: 'Clients discover addresses from the member list, and will fail to use this one.',
        remedy: 'Restart it with an --advertise-client-urls that clients can reach.',
        commands: [],
      },
    ];
  });
}

function loopbackUrls({ members }: Facts, member: MemberFacts): Finding[] {
  const hosts = new Set(members.flatMap(({ peerUrls }) => peerUrls).map(hostOf));
  const isSpread = hosts.size > 1 && !members.flatMap(({ peerUrls }) => peerUrls).every(isLoopback);
  const { clientUrls } = member;
  if (!isSpread || clientUrls.length === 0 || !clientUrls.every(isLoopback)) return [];
  return [
    {
      severity: 'error',
      code: 'advertised-url-loopback',
      subjects: [nameOf(member)],
      problem: `advertises ${clientUrls.join(', ')}, which is a loopback address`,
      reason:
        'The cluster has several hosts. Clients on the other hosts reach no member, or the wrong one, at this address.',
      remedy: `Restart it with --advertise-client-urls=${shellWord(advisedUrl(member))}`,
      commands: [],
    },
  ];
}

function advisedUrl({ clientUrls, peerUrls }: MemberFacts): string {
  const url = new URL(clientUrls[0]!);
  const host = hostOf(peerUrls[0] ?? '');
  return `${url.protocol}//${host.includes(':') ? `[${host}]` : host}:${url.port || 2379}`;
}

function problemsOf(endpoints: readonly EndpointFacts[]): string {
  const problems = endpoints.map(
    ({ endpoint, problem }) => problem || `another member responds at ${endpoint}`,
  );
  return [...new Set(problems)].join('; ');
}
