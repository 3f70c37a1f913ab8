/** The doctor's output. */

import {
  countedBytes,
  type Facts,
  type Finding,
  idlePhaseOf,
  isSkipped,
  leaderOf,
  type MemberFacts,
  nameOf,
  notesOf,
  quotaOf,
  type RecentSlowRequest,
  recentActions,
  recentSlowRequests,
  releaseOf,
  shownPriorityOf,
  showsSettings,
  voicesOf,
} from '../../../admin/doctor/index.ts';
import { bytesText } from '../../../base/platform/index.ts';
import { printable } from '../../../base/stdx/index.ts';
import type { Output } from '../../tool/output.ts';
import { renderTable } from '../../tool/table.ts';
import type { View } from '../print/view.ts';

const HEADERS = [
  'MEMBER',
  'ID',
  'ROLE',
  'RELEASE',
  'VERSION',
  'BEHIND',
  'CLOCK',
  'DB SIZE',
  'IN USE',
  'COUNTED',
  'QUOTA',
  'MEMORY',
];
const UNKNOWN = '-';

export interface Report {
  readonly facts: Facts;
  readonly findings: readonly Finding[];
  /** Checks that were not possible: without findings the cluster may still have faults there. */
  readonly gaps: readonly string[];
  /** A command of this program as it is to be typed. */
  readonly lineOf: (command: string) => string;
}

export function reportView(report: Report): View & { readonly json: () => string } {
  return { simple: (out) => writeReport(out, report), json: () => reportJson(report) };
}

function writeReport(out: Output, { facts, findings, gaps, lineOf }: Report): void {
  if (facts.members.length > 0) {
    out.line(
      renderTable(
        HEADERS,
        facts.members.map((member) => rowOf(facts, member).map(printable)),
      ),
    );
  }
  for (const { severity, subjects, problem, reason, remedy, commands } of [...findings, ...notesOf(facts)]) {
    const subject = subjects.length === 0 ? '' : `${subjects.join(', ')}: `;
    out.line(`\n${severity.toUpperCase()}  ${printable(subject + problem)}`);
    out.line(`  ${reason}`);
    out.line(`  ${printable(remedy)}`);
    for (const command of commands) out.line(`    ${lineOf(command)}`);
  }
  const priorities = facts.members.flatMap((member) => {
    const priority = shownPriorityOf(facts, member);
    return priority === undefined ? [] : [`${nameOf(member)}: ${priority}`];
  });
  writeSection(out, 'Leader priorities', priorities);
  const actions = recentActions(facts).map(
    ({ atMs, member, action, message }) =>
      `${new Date(atMs).toISOString().slice(0, 19)}Z  ${member}: ${action}${message === '' ? '' : ` (${message})`}`,
  );
  writeSection(out, 'Recent automatic actions', actions);
  writeSection(out, 'Recent slow requests', recentSlowRequests(facts.members).map(slowRequestLine));
  const copies = copiesOf(facts).map(
    ({ member, count, bytes }) => `${member}: ${count} (${bytesText(bytes)})`,
  );
  writeSection(out, 'Preserved data directories (see "quoinutl copies list")', copies);
  writeSection(out, 'Not checked', gaps);
  out.line(`\n${summaryOf(findings)}`);
}

function slowRequestLine({
  atMs,
  member,
  method,
  key,
  address,
  user,
  status,
  ms,
  steps,
}: RecentSlowRequest): string {
  const request = `${method}${key === '' ? '' : ` ${key}`} from ${user === '' ? '' : `${user} at `}${address}`;
  const outcome = status === 'OK' ? 'took' : `ended with ${status} after`;
  const parts = steps.map((each) => `${each.step} ${Math.round(each.ms)} ms`).join(', ');
  return `${new Date(atMs).toISOString().slice(0, 19)}Z  ${member}: ${request} ${outcome} ${Math.round(ms)} ms (${parts})`;
}

function copiesOf(facts: Facts): { member: string; count: number; bytes: number }[] {
  return voicesOf(facts)
    .map(({ label, condition }) => ({ member: label, count: condition.copies, bytes: condition.copyBytes }))
    .filter(({ count }) => count > 0);
}

function writeSection(out: Output, title: string, lines: readonly string[]): void {
  if (lines.length > 0) out.line(`\n${title}:\n${lines.map((line) => `  ${printable(line)}`).join('\n')}`);
}

function summaryOf(findings: readonly Finding[]): string {
  const count = (severity: Finding['severity']): number =>
    findings.filter((each) => each.severity === severity).length;
  const parts = [
    [count('error'), 'error'],
    [count('warning'), 'warning'],
  ] as const;
  const shown = parts
    .filter(([number]) => number > 0)
    .map(([number, word]) => `${number} ${word}${number === 1 ? '' : 's'}`);
  return shown.length === 0 ? 'Nothing found.' : `${shown.join(', ')}.`;
}

function rowOf(facts: Facts, member: MemberFacts): string[] {
  const { id, status, lag, clockAheadMs } = member;
  const { memory, memorySource } = memoryOf(member);
  const seconds = Math.round((clockAheadMs ?? 0) / 1000);
  return [
    nameOf(member),
    id.toString(16),
    roleOf(facts, member),
    releaseOf(member) ?? UNKNOWN,
    status?.version ?? UNKNOWN,
    lag === undefined ? UNKNOWN : String(lag),
    clockAheadMs === undefined ? UNKNOWN : `${seconds > 0 ? '+' : ''}${seconds} s`,
    status === undefined ? UNKNOWN : bytesText(status.dbSize),
    status === undefined ? UNKNOWN : bytesText(status.dbSizeInUse),
    status === undefined ? UNKNOWN : bytesText(countedBytes(member)),
    quotaOf(member) === 0 ? UNKNOWN : bytesText(quotaOf(member)),
    memory === undefined
      ? UNKNOWN
      : `${Math.round(memory / 2 ** 20)} MiB${memorySource === undefined ? '' : ` (${memorySource})`}`,
  ];
}

/** etcd reports none of these. */
function memoryOf({ metrics }: MemberFacts) {
  return {
    memory: metrics?.sum('quoin_memory_bytes'),
    memorySource: metrics?.samples('quoin_memory_source')[0]?.labels['source'],
    heapLimit: metrics?.sum('quoin_heap_limit_bytes'),
  };
}

function roleOf(facts: Facts, member: MemberFacts): string {
  if (isSkipped(member, facts)) return 'not asked';
  if (member.status === undefined)
    return idlePhaseOf(member) ?? (member.name === '' ? 'unstarted' : 'no answer');
  if (member.isLearner) return 'learner';
  return leaderOf(facts) === member ? 'leader' : 'follower';
}

function reportJson({ facts, findings, gaps, lineOf }: Report): string {
  const members = facts.members.map((member) => ({
    name: member.name,
    id: member.id.toString(16),
    role: roleOf(facts, member),
    release: releaseOf(member),
    version: member.status?.version,
    leaderPriority: shownPriorityOf(facts, member),
    behind: member.lag,
    clockAheadSeconds: member.clockAheadMs === undefined ? undefined : Math.round(member.clockAheadMs / 1000),
    dbSize: member.status?.dbSize,
    dbSizeInUse: member.status?.dbSizeInUse,
    quotaUsedBytes: member.status && countedBytes(member),
    dbSizeQuota: quotaOf(member) || undefined,
    ...memoryOf(member),
    clientURLs: member.clientUrls,
    peerURLs: member.peerUrls,
  }));
  const shown = findings.map((finding) => ({ ...finding, commands: finding.commands.map(lineOf) }));
  const actions = recentActions(facts).map(({ atMs, ...rest }) => ({
    time: new Date(atMs).toISOString(),
    ...rest,
  }));
  const slowRequests = recentSlowRequests(facts.members);
  return JSON.stringify({
    members,
    findings: shown,
    notes: notesOf(facts),
    gaps,
    actions,
    slowRequests,
    copies: copiesOf(facts),
  });
}

/** The facts that the checks lacked. */
export function gapsOf(facts: Facts, hashes: boolean): string[] {
  const known = facts.members.filter(({ status }) => status !== undefined);
  const answering = known.filter(({ isRelayed }) => !isRelayed);
  const relayed = known.filter(({ isRelayed }) => isRelayed).map(nameOf);
  const without = (isKnown: (member: MemberFacts) => boolean): string =>
    answering
      .filter((member) => !isKnown(member))
      .map(nameOf)
      .join(', ');
  const skipped = facts.members.filter((member) => isSkipped(member, facts)).map(nameOf);
  const lacks = [
    [
      relayed.join(', '),
      "reads and the data: only a load balancer is advertised, so add the members' own addresses to --endpoints",
    ],
    [skipped.join(', '), 'credentials are not sent to a URL without TLS, unless --endpoints names it'],
    [
      without(({ metrics }) => metrics !== undefined),
      'disks, leader changes and quota: /metrics cannot be read',
    ],
    [without(({ clockAheadMs }) => clockAheadMs !== undefined), 'the clock: /version cannot be read'],
    [
      without((member) => member.flags !== undefined || showsSettings(member)),
      'settings: /debug/vars cannot be read',
    ],
    [
      without((member) => member.flags === undefined || showsSettings(member)),
      'timeouts and other settings: this release does not report those from a file or the environment',
    ],
    [
      without(({ isHashDenied }) => isHashDenied !== true),
      'the data: only a user with the role root may ask for its hash',
    ],
    [
      hashes
        ? without(
            ({ hash, isLearner, isHashDenied }) => hash !== undefined || isLearner || isHashDenied === true,
          )
        : '',
      'the data: no hash was returned in time',
    ],
    [
      hashes ? without(({ hash, isLearner }) => hash !== undefined || !isLearner) : '',
      'the data: a learner does not report its hash',
    ],
  ] as const;
  const gaps = lacks.filter(([names]) => names !== '').map(([names, what]) => `${names}: ${what}`);
  if (known.length > 0 && facts.isAuthEnabled === undefined) gaps.push('whether authentication is enabled');
  return gaps;
}
