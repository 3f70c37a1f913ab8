/** Settings that differ where members should be alike, or do not fit the network. */
import { parseDuration } from '../../../base/flags/index.ts';
import { bytesText } from '../../../base/platform/index.ts';
import { type Facts, type MemberFacts, nameOf } from '../facts.ts';
import type { Finding } from '../finding.ts';
import { quotaOf } from '../quota.ts';

/** The flags that are also compared with etcd's, with their defaults. Quoin's reports have more. */
const SHARED: Readonly<Record<string, string>> = {
  'heartbeat-interval': '100',
  'election-timeout': '1000',
  'auto-compaction-mode': 'periodic',
  'auto-compaction-retention': '0',
  'max-request-bytes': '1572864',
  'max-txn-ops': '128',
  'auth-token': 'simple',
  'client-cert-auth': 'false',
};
/** These have findings of their own. */
const COMPARED_ELSEWHERE = ['quota-backend-bytes', 'audit-log'];
/** A member records one average for each peer every 30 seconds, and the first includes the handshakes. */
const ROUND_TRIPS_MIN = 6;

export function checkSettings(facts: Facts): Finding[] {
  return [...quotas(facts), ...flags(facts), ...schemes(facts), ...heartbeats(facts)];
}

function quotas({ members }: Facts): Finding[] {
  const known = members.filter((member) => quotaOf(member) > 0);
  if (new Set(known.map(quotaOf)).size < 2) return [];
  const shown = known.map((member) => `${nameOf(member)}: ${bytesText(quotaOf(member))}`);
  return [
    {
      severity: 'warning',
      code: 'quotas-differ',
      subjects: known.map(nameOf),
      problem: `the quotas differ (${shown.join(', ')})`,
      reason: 'The smallest quota applies: when one member is full, the whole cluster refuses writes.',
      remedy: `Restart the members with the same --quota-backend-bytes=${Math.max(...known.map(quotaOf))}`,
      commands: [],
    },
  ];
}

/**
 * A member's effective setting. etcd shows only its command line, which tells nothing if it is
 * configured by a file or by environment variables.
 */
export function settingOf({ settings, metrics, flags }: MemberFacts, name: string): string | undefined {
  const reported =
    settings?.get(name) ?? metrics?.samples('quoin_setting_info', { flag: name })[0]?.labels['value'];
  if (reported !== undefined || flags === undefined || flags.has('config-file')) return reported;
  return flags.get(name) ?? (flags.size > 1 ? SHARED[name] : undefined);
}

export function showsSettings(member: MemberFacts): boolean {
  return Object.keys(SHARED).every((name) => settingOf(member, name) !== undefined);
}

function flags({ members }: Facts): Finding[] {
  const reported = members.flatMap(({ settings }) => [...(settings?.keys() ?? [])]);
  const names = new Set([...Object.keys(SHARED), ...reported]).difference(new Set(COMPARED_ELSEWHERE));
  return [...names].flatMap((name) => {
    const told = members.filter((member) =>
      name in SHARED ? settingOf(member, name) !== undefined : member.settings?.has(name),
    );
    if (new Set(told.map((member) => meaningOf(member, name))).size < 2) return [];
    const shown = told.map((member) => `${nameOf(member)}: ${settingOf(member, name) || 'not set'}`);
    return [
      {
        severity: 'warning',
        code: 'settings-differ',
        subjects: told.map(nameOf),
        problem: `--${name} differs (${shown.join(', ')})`,
        reason: "The cluster's behaviour depends on which member serves a request or is the leader.",
        remedy: `Restart the members one at a time with the same --${name}.`,
        commands: [],
      },
    ];
  });
}

/** `60m` is `1h`, and so is a periodic retention of `1`. The paths of a token's keys may differ. */
function meaningOf(member: MemberFacts, name: string): string | number {
  const text = settingOf(member, name)!;
  if (name === 'auth-token') {
    const options = text.split(',').filter((option) => !/^(pub|priv)-key=/.test(option));
    return options.sort().join() || 'simple';
  }
  const isPeriod =
    name === 'auto-compaction-retention' && settingOf(member, 'auto-compaction-mode') !== 'revision';
  return parseDuration(isPeriod && /^\d+$/.test(text) ? `${text}h` : text) ?? text;
}

/** Members with TLS in a cluster with members that do not use it. */
function schemes({ members }: Facts): Finding[] {
  const schemeOf = ({ clientUrls }: MemberFacts): string =>
    [...new Set(clientUrls.map(protocolOf))].join('+');
  const started = members.filter(({ clientUrls }) => clientUrls.length > 0);
  if (new Set(started.map(schemeOf)).size < 2) return [];
  const shown = started.map((member) => `${nameOf(member)}: ${schemeOf(member)}`);
  return [
    {
      severity: 'warning',
      code: 'schemes-differ',
      subjects: started.map(nameOf),
      problem: `some members use TLS and others do not (${shown.join(', ')})`,
      reason:
        'A client configured for one scheme fails on the other members, or connects without encryption.',
      remedy: 'Give all members the same scheme in --listen-client-urls and --advertise-client-urls.',
      commands: [],
    },
  ];
}

function protocolOf(url: string): string {
  return url.slice(0, Math.max(0, url.indexOf(':')));
}

function heartbeats({ members }: Facts): Finding[] {
  return members.flatMap((member) => {
    const heartbeatMs = Number(settingOf(member, 'heartbeat-interval') ?? Number.POSITIVE_INFINITY);
    const trips = member.metrics?.histogram('etcd_network_peer_round_trip_time_seconds');
    const medianMs = (trips?.quantile(0.5) ?? 0) * 1000;
    if (trips === undefined || trips.count < ROUND_TRIPS_MIN || medianMs <= heartbeatMs) return [];
    return [
      {
        severity: 'warning',
        code: 'heartbeat-too-short',
        subjects: [nameOf(member)],
        problem: `the round trip to another member takes ${Math.round(medianMs)} ms, but heartbeats are sent every ${heartbeatMs} ms`,
        reason: 'Followers may start an election while heartbeats are still in transit.',
        remedy: `Restart all members with --heartbeat-interval=${roundedUp(medianMs)} --election-timeout=${10 * roundedUp(medianMs)}`,
        commands: [],
      },
    ];
  });
}

function roundedUp(ms: number): number {
  return Math.ceil(ms / 50) * 50;
}
