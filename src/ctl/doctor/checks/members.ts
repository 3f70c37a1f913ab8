/** Members that were never started, do not answer, or say of themselves what is not so. */
import { replacement } from '../commands.js';
import type { EndpointFacts, Facts, MemberFacts } from '../facts.js';
import { isAlive, nameOf } from '../facts.js';
import type { Finding } from '../finding.js';
import { addressKey, hostOf, isLoopback } from '../hosts.js';

export function checkMembers(facts: Facts): Finding[] {
  return facts.members.flatMap((member) => {
    if (member.name === '' && member.clientUrls.length === 0) return [unstarted(member)];
    if (!isAlive(facts, member)) return [down(member)];
    return [...wrongUrls(member), ...loopbackUrls(facts, member)];
  });
}

/** Endpoints that belong to no member that is known. */
export function checkEndpoints(facts: Facts): Finding[] {
  const known = new Set(facts.members.flatMap(({ endpoints }) => endpoints));
  const lost = facts.endpoints.filter((each) => each.status === undefined && !known.has(each));
  return lost.map((each) => (each.state === 'denied' ? denied(each) : unreachable(facts, each)));
}

function denied({ endpoint, problem }: EndpointFacts): Finding {
  return {
    severity: 'error',
    code: 'login-needed',
    subjects: [endpoint],
    problem: `the member does not tell its state: ${problem}`,
    reason: 'Nothing can be said of the cluster without it.',
    remedy: 'Ask as a user who has the role root:',
    commands: ['doctor --user=root'],
  };
}

function unreachable({ members }: Facts, { endpoint, state, problem }: EndpointFacts): Finding {
  const isStranger = members.length > 0 && state === 'closed';
  return {
    severity: 'error',
    code: 'endpoint-unreachable',
    subjects: [endpoint],
    problem: `${LOOKS[state as keyof typeof LOOKS]}: ${problem}`,
    reason: 'Clients that are given this endpoint wait for it in vain.',
    remedy: isStranger
      ? 'Start the member, or take it out of --endpoints; these are the members that there are:'
      : REMEDIES[state as keyof typeof REMEDIES],
    commands: isStranger ? ['member list'] : [],
  };
}

function unstarted(member: MemberFacts): Finding {
  return {
    severity: 'warning',
    code: 'member-unstarted',
    subjects: [nameOf(member)],
    problem: `was added for ${member.peerUrls.join(', ')}, but never started`,
    reason: member.isLearner
      ? 'It holds no data until it runs.'
      : 'It counts for the majority that every write needs, and gives none.',
    remedy: 'Start it with what "member add" printed, or take it out:',
    commands: [`member remove ${member.id.toString(16)}`],
  };
}

const LOOKS = {
  closed: 'does not run, or cannot be reached',
  silent: 'takes connections, but does not answer',
  refused: 'listens, but no connection comes about',
} as const;

const REMEDIES = {
  closed: 'The end of its log says why, such as a full disk. Start it on its host.',
  silent: 'Look at its log, and start it anew.',
  refused:
    'If it serves by TLS, name it with https://, and give --cacert the authority that vouches for it and, if it asks for them, --cert and --key.',
} as const;

function down(member: MemberFacts): Finding {
  const states = member.endpoints.map((each) => each.state);
  const state = states.includes('refused') ? 'refused' : states.includes('silent') ? 'silent' : 'closed';
  return {
    severity: 'error',
    code: `member-${state}`,
    subjects: [nameOf(member)],
    problem: `${LOOKS[state]}: ${problemsOf(member.endpoints)}`,
    reason: 'The cluster has one copy less, and the others must do without its vote.',
    remedy: `${REMEDIES[state]}${state === 'refused' ? '' : ' If its disk is lost, replace it:'}`,
    commands: state === 'refused' ? [] : replacement(member),
  };
}

/** The member lives: at a URL where it does not answer, the URL is wrong, or the way to it. */
function wrongUrls(member: MemberFacts): Finding[] {
  const advertised = new Set(member.clientUrls.map(addressKey));
  return member.endpoints.flatMap(({ endpoint, status, problem }) => {
    if (!advertised.has(addressKey(endpoint)) || status?.header?.memberId === member.id) return [];
    const what =
      status === undefined ? `but does not answer there: ${problem}` : 'where another member answers';
    return [
      {
        severity: 'error',
        code: 'advertised-url-wrong',
        subjects: [nameOf(member)],
        problem: `advertises ${endpoint}, ${what}`,
        reason: 'Clients learn the addresses from the members, and will fail at this one.',
        remedy: 'Start it again with an --advertise-client-urls that clients can reach.',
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
      problem: `advertises ${clientUrls.join(', ')}, which is each machine's own address`,
      reason:
        'The cluster has several hosts: from any other one clients meet nobody there, or the wrong member.',
      remedy: `Start it again with --advertise-client-urls=${advisedUrl(member)}`,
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
    ({ endpoint, problem }) => problem || `another member answers at ${endpoint}`,
  );
  return [...new Set(problems)].join('; ');
}
