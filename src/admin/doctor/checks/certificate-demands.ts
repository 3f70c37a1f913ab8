/** Members that are told to require certificates on a side where no URL has TLS. etcd and Quoin 0.10 start all the same. */
import { type Facts, type MemberFacts, nameOf } from '../facts.ts';
import type { Finding } from '../finding.ts';
import { settingOf } from './settings.ts';

interface Side {
  readonly name: 'client' | 'peer';
  readonly flag: string;
  /** The flags with the URLs to which it applies, the main one first. */
  readonly listenFlags: readonly [string, ...string[]];
  knownUrls(member: MemberFacts): readonly string[];
}

const SIDES: readonly Side[] = [
  {
    name: 'client',
    flag: 'client-cert-auth',
    listenFlags: ['listen-client-urls', 'listen-client-http-urls', 'listen-metrics-urls'],
    knownUrls: ({ clientUrls, endpoints }) => [
      ...clientUrls,
      ...endpoints.filter(({ certificate }) => certificate !== undefined).map(() => 'https:'),
    ],
  },
  {
    name: 'peer',
    flag: 'peer-client-cert-auth',
    listenFlags: ['listen-peer-urls'],
    knownUrls: ({ peerUrls }) => peerUrls,
  },
];

/** `certain` if the command line shows the listen URLs. Otherwise the member may have one with TLS that it does not advertise. */
function lackOfTls(member: MemberFacts, side: Side): 'certain' | 'likely' | undefined {
  const flags = member.flags?.has('config-file') ? undefined : member.flags;
  const isCertain = flags?.has(side.listenFlags[0]) === true;
  const listened = side.listenFlags.flatMap((name) => flags?.get(name)?.split(',') ?? []);
  const urls = isCertain ? listened : [...listened, ...side.knownUrls(member)];
  if (urls.some((url) => /^\s*(https|unixs):/i.test(url))) return undefined;
  return isCertain ? 'certain' : 'likely';
}

function demandsCertificates(member: MemberFacts, side: Side): boolean {
  return /^(1|t|true)$/i.test(settingOf(member, side.flag) ?? '');
}

/** True if an etcd member has a side without TLS, for which a variable or a file may demand certificates unseen. */
export function mayHideCertificateDemand(member: MemberFacts): boolean {
  const flags = member.flags?.has('config-file') ? undefined : member.flags;
  return SIDES.some((side) => !flags?.has(side.flag) && lackOfTls(member, side) !== undefined);
}

export function checkCertificateDemands({ members }: Facts): Finding[] {
  return SIDES.flatMap((side) =>
    (['certain', 'likely'] as const).flatMap((lack): Finding[] => {
      const subjects = members
        .filter((member) => demandsCertificates(member, side) && lackOfTls(member, side) === lack)
        .map(nameOf);
      if (subjects.length === 0) return [];
      const isCertain = lack === 'certain';
      return [
        {
          severity: isCertain ? 'error' : 'warning',
          code: 'cert-auth-without-tls',
          subjects,
          problem: `--${side.flag} is set, but no ${isCertain ? '' : 'advertised '}${side.name} URL has TLS`,
          reason: `Anyone who can reach the ${side.name} port is served without a certificate. This release of Quoin does not start with that flag unless it listens on a ${side.name} URL with TLS.`,
          remedy: `Use an https URL in --${side.listenFlags[0]}, or remove --${side.flag}.`,
          commands: [],
        },
      ];
    }),
  );
}
