/** Decides from the facts about a running cluster whether Quoin can replace a member or join it. */

import {
  checkCertificateDemands,
  checkHashes,
  checkLinks,
  type Facts,
  isQuoin,
  leaderOf,
  type MemberFacts,
  mayHideCertificateDemand,
  nameOf,
  quotaOf,
  votersOf,
} from '../../../admin/doctor/index.ts';
import { bytesText } from '../../../base/platform/index.ts';
import { hasQuirk, QUIRKS, releaseProblem } from '../../../store/membership/index.ts';
import { dataBytesOf, memoryRemark } from '../../tool/preflight-memory.ts';
import { type PreflightReport, type Remark, takeoverSeconds } from '../../tool/preflight-report.ts';
import { DATABASE_GROWTH } from '../../tool/preflight-space.ts';
import { ignoredSettings, refusedSettings } from './settings.ts';
import { assessSpace } from './space.ts';

const LOG_BYTES = 64e6;
/** etcd does not report the length of its keys. Those of Kubernetes are shorter on average. */
const ASSUMED_KEY_BYTES = 100;
const RECORD_BYTES_MIN = 40;

/** A new member must share these with the others. */
const SHARED_FLAGS = [
  'heartbeat-interval',
  'election-timeout',
  'max-learners',
  'experimental-max-learners',
  'max-request-bytes',
  'max-txn-ops',
];

/** `v2KeyCount` is undefined if no member serves the v2 API. */
export function assess(facts: Facts, v2KeyCount: number | undefined): PreflightReport {
  const blockers = [
    ...releases(facts),
    ...availability(facts),
    ...alarms(facts),
    ...differences(facts),
    ...brokenLinks(facts),
    ...refusedSettings(facts),
    ...certificateDemands(facts, 'error'),
  ];
  const space = assessSpace(facts);
  return {
    facts: facts.members.map((member) => describe(facts, member)),
    blockers,
    warnings: [
      ...redundancy(facts),
      ...v2Keys(v2KeyCount),
      ...space.warnings,
      ...certificateDemands(facts, 'warning'),
      ...hiddenDemands(facts),
      ...ignoredSettings(facts),
      ...gaps(facts),
    ],
    needs: needs(facts, space.needs),
  };
}

/** The members that respond and run etcd, with their releases. */
function etcdsOf({ members }: Facts): { readonly name: string; readonly version: string }[] {
  return members.flatMap((member) =>
    member.status === undefined || isQuoin(member)
      ? []
      : [{ name: nameOf(member), version: member.status.version }],
  );
}

function describe(facts: Facts, member: MemberFacts): string {
  const { status, isLearner } = member;
  const role = isLearner ? 'learner' : leaderOf(facts) === member ? 'leader' : 'follower';
  if (status === undefined) return `${nameOf(member)}: ${isLearner ? 'learner' : 'voter'}, no response`;
  const program = isQuoin(member) ? 'Quoin' : `etcd ${status.version}`;
  return `${nameOf(member)}: ${role}, ${program}, ${bytesText(status.dbSizeInUse)} in use`;
}

function releases(facts: Facts): Remark[] {
  const etcds = etcdsOf(facts);
  const problems = etcds.flatMap(({ name, version }) => {
    const problem = releaseProblem(version);
    return problem === undefined ? [] : [{ code: problem.code, message: `${name} ${problem.text}.` }];
  });
  const differ = QUIRKS.some(
    (quirk) => new Set(etcds.map(({ version }) => hasQuirk(version, quirk))).size > 1,
  );
  if (problems.length > 0 || !differ) return problems;
  const versions = [...new Set(etcds.map(({ version }) => version))].join(' and ');
  return [
    {
      code: 'releases-differ',
      message: `The members run etcd ${versions}, which apply some requests differently. Finish the upgrade first.`,
    },
  ];
}

function availability(facts: Facts): Remark[] {
  if (facts.members.length === 0) {
    return facts.endpoints.map(({ endpoint, state, problem }) =>
      state === 'denied'
        ? {
            code: 'login-needed',
            message: `${endpoint} denies access (${problem}). Run the check as the root user, with --user.`,
          }
        : { code: 'unreachable', message: `${endpoint} does not respond: ${problem}` },
    );
  }
  const silent = votersOf(facts)
    .filter(({ status }) => status === undefined)
    .map((member) => ({
      code: 'member-down',
      message: `${nameOf(member)} does not respond, so its release and its data are unknown. Start it, remove it, or add an address that reaches it to --endpoints.`,
    }));
  return leaderOf(facts) === undefined
    ? [{ code: 'no-leader', message: 'The cluster has no leader.' }, ...silent]
    : silent;
}

function alarms(facts: Facts): Remark[] {
  const isRaised = (kind: string): boolean =>
    facts.members.some(({ status }) => status?.errors.some((text) => text.includes(`alarm:${kind}`)));
  if (isRaised('CORRUPT')) {
    return [
      {
        code: 'alarm-corrupt',
        message: 'The CORRUPT alarm is raised. Replace the member whose data differs, and disarm the alarm.',
      },
    ];
  }
  const losesAuth = etcdsOf(facts).some(({ version }) => hasQuirk(version, 'alarm-disables-auth'));
  if (!isRaised('NOSPACE') || !losesAuth || facts.isAuthEnabled === false) return [];
  return [
    {
      code: 'alarm-with-auth',
      message:
        'The NOSPACE alarm is raised, and during an alarm etcd 3.5 members can check permissions differently from each other. Free some space, and disarm the alarm.',
    },
  ];
}

function differences(facts: Facts): Remark[] {
  return checkHashes(facts).map(({ subjects, problem }) => ({
    code: 'hashes-differ',
    message: `${subjects.join(', ')}: ${problem}. First replace the member whose data is wrong.`,
  }));
}

/** A migration stops one member after another, and may stop the relay. */
function brokenLinks(facts: Facts): Remark[] {
  return checkLinks(facts).map(({ code, subjects, problem, remedy }) => ({
    code,
    message: `${subjects.join(', ')}: ${problem}. ${remedy}`,
  }));
}

/** It is only a warning if the member does not show the URLs on which it listens. */
function certificateDemands(facts: Facts, severity: 'error' | 'warning'): Remark[] {
  return checkCertificateDemands(facts)
    .filter((finding) => finding.severity === severity)
    .map(({ code, subjects, problem, reason, remedy }) => ({
      code,
      message: `${subjects.join(', ')}: ${problem}. ${reason} ${remedy}`,
    }));
}

function hiddenDemands({ members }: Facts): Remark[] {
  const names = members
    .filter((member) => member.status !== undefined && !isQuoin(member) && mayHideCertificateDemand(member))
    .map(nameOf);
  if (names.length === 0) return [];
  return [
    {
      code: 'cert-auth-unknown',
      message: `${names.join(', ')}: the client URLs or the peer URLs have no TLS. Quoin does not start if client-cert-auth or peer-client-cert-auth is set for such a side. Variables and files cannot be read remotely, so look for ETCD_CLIENT_CERT_AUTH and ETCD_PEER_CLIENT_CERT_AUTH, and in the --config-file. Remove the setting for a side without TLS.`,
    },
  ];
}

function redundancy(facts: Facts): Remark[] {
  const warnings: Remark[] = [];
  const voters = votersOf(facts).length;
  if (voters === 1 || voters === 2) {
    warnings.push({
      code: 'downtime',
      message: `With ${voters === 1 ? 'one voter' : 'two voters'} the cluster is unavailable during an in-place migration. Adding a Quoin member instead causes no downtime.`,
    });
  }
  for (const member of facts.members.filter(({ isLearner }) => isLearner)) {
    warnings.push({
      code: 'learner-present',
      message: `${nameOf(member)} is a learner. etcd allows only one by default, so promote or remove it before you add a Quoin member.`,
    });
  }
  return warnings;
}

function v2Keys(count: number | undefined): Remark[] {
  if (count === undefined) return [];
  return [
    {
      code: 'v2-api',
      message: `The cluster serves the v2 API, which Quoin does not have. It holds ${count} v2 keys, which a Quoin member does not keep. It migrates a data directory with such keys only with --v2-deprecation=write-only-drop-data.`,
    },
  ];
}

function gaps({ members }: Facts): Remark[] {
  const lacking = (isKnown: (member: MemberFacts) => boolean): string =>
    members
      .filter((member) => member.status !== undefined && !member.isLearner && !isKnown(member))
      .map(nameOf)
      .join(', ');
  const unhashed = lacking(({ hash }) => hash !== undefined);
  const withoutFlags = lacking(
    ({ flags }) => flags !== undefined && flags.size > 0 && !flags.has('config-file'),
  );
  return [
    ...(unhashed === ''
      ? []
      : [
          {
            code: 'not-compared',
            message: `The keys of ${unhashed} were not compared. That needs the root user, and enough --command-timeout.`,
          },
        ]),
    ...(withoutFlags === ''
      ? []
      : [
          {
            code: 'flags-unknown',
            message: `The settings of ${withoutFlags} were not checked: only command-line flags can be read remotely.`,
          },
        ]),
  ];
}

/** A Quoin member has counted its data. etcd reports only its keys and revisions. */
function memory({ members }: Facts): Remark {
  const most = (read: (member: MemberFacts) => number | undefined): number =>
    Math.max(0, ...members.map((member) => read(member) ?? 0));
  const metric = (name: string): number => most(({ metrics }) => metrics?.sum(name));
  const counted = metric('quoin_data_memory_bytes');
  if (counted > 0) return memoryRemark(counted, 'with the present data');
  if (members.every(({ metrics }) => metrics?.sum('etcd_debugging_mvcc_keys_total') === undefined)) {
    const message =
      'Memory: unknown, because /metrics cannot be read. Check a stopped member with --data-dir.';
    return { code: 'memory', message };
  }
  const keys = metric('etcd_debugging_mvcc_keys_total');
  const later =
    most(({ status }) => status?.header?.revision) - metric('etcd_debugging_mvcc_compact_revision');
  // The size of the database bounds the revisions, in case the compaction is not reported.
  const revisions = Math.min(keys + later, most(({ status }) => status?.dbSizeInUse) / RECORD_BYTES_MIN);
  return memoryRemark(
    dataBytesOf({ keys, keyBytes: keys * ASSUMED_KEY_BYTES, revisions, leases: 0 }),
    `with ${keys} keys of up to ${ASSUMED_KEY_BYTES} bytes and their revisions. Longer keys and leases need more`,
  );
}

function needs(facts: Facts, space: readonly Remark[]): Remark[] {
  const [largest] = facts.members
    .filter(({ status }) => status !== undefined)
    .sort((a, b) => b.status!.dbSizeInUse - a.status!.dbSizeInUse);
  if (largest === undefined) return [];
  const bytes = largest.status!.dbSizeInUse;
  const converted = DATABASE_GROWTH * bytes + LOG_BYTES;
  const shared = SHARED_FLAGS.flatMap((name) =>
    largest.flags?.has(name) ? [`--${name}=${largest.flags.get(name)}`] : [],
  );
  if (quotaOf(largest) > 0) shared.push(`--quota-backend-bytes=${quotaOf(largest)}`);
  const walDir = facts.members.some(({ flags }) => flags?.has('wal-dir')) ? ', including --wal-dir' : '';
  return [
    {
      code: 'disk',
      message: `Free disk space: ${bytesText(converted)} for an in-place migration, ${bytesText(converted + largest.status!.dbSize)} for a member that joins.`,
    },
    ...space,
    memory(facts),
    {
      code: 'time',
      message: `Time: a member that is migrated in place is down for about ${takeoverSeconds(bytes)} s.`,
    },
    {
      code: 'flags',
      message: `Flags: a member that is migrated in place keeps etcd's${walDir}. A member that joins needs ${['--initial-cluster-state=existing', ...shared].join(' ')}.`,
    },
    {
      code: 'files',
      message:
        "Files: member/snap/db will be Quoin's database. Tools that read it as a bbolt file cannot be used. Never run Gardener's etcd-backup-restore sidecar or its initialize command on the directory, because they would erase it.",
    },
    {
      code: 'removal-hook',
      message:
        "If a hook removes a member as it stops, as in Bitnami's charts before 11, Quoin needs --autopilot. It then moves the old data to a preserved data directory, and joins as a new member.",
    },
  ];
}
