/** The state of the cluster, as lines of text. */
import {
  checkLinks,
  checkStalls,
  countedBytes,
  type Finding,
  hasQuorum,
  isAlive,
  isSkipped,
  quorumOf,
  quotaOf,
  type RecentSlowRequest,
  votersOf,
} from '../../../admin/doctor/index.ts';
import { bytesText } from '../../../base/platform/index.ts';
import { printable } from '../../../base/stdx/index.ts';
import type { Busy, BusyPrefix } from './busy-prefixes.ts';
import { type Column, cut, tableLines, wrapped } from './layout.ts';
import type { ClientRates, MemberRates, Rates, RequestRates } from './rates.ts';
import type { MemberSample, Sample } from './sample.ts';

export interface Frame {
  readonly sample: Sample;
  readonly rates: Rates;
  readonly busy: Busy | undefined;
  readonly time: Date;
}

const UNKNOWN = '-';
const PREFIXES_MAX = 10;
const SLOW_REQUESTS_MAX = 5;

/** The most important columns come first: they stay when the window is narrow. */
const memberColumns = (all: Sample): readonly Column<MemberRates>[] => [
  { title: 'MEMBER', isText: true, cell: ({ sample }) => sample.name },
  { title: 'ROLE', isText: true, cell: ({ sample }) => roleOf(all, sample) },
  { title: 'REQ/S', cell: ({ requestsPerSecond }) => rateText(requestsPerSecond) },
  {
    title: 'ANSWER',
    cell: ({ sample }) => (sample.status === undefined ? UNKNOWN : msText(answerMsOf(sample))),
  },
  { title: 'SYNC', cell: ({ syncSeconds }) => secondsText(syncSeconds) },
  { title: 'DB', cell: ({ sample }) => sizeText(sample.status?.dbSize) },
  { title: 'WATCHERS', cell: ({ watchers }) => countText(watchers) },
  { title: 'CPU', cell: ({ processorPart }) => partText(processorPart) },
  { title: 'MEMORY', cell: ({ memoryBytes }) => sizeText(memoryBytes) },
  { title: 'COMMIT', cell: ({ commitSeconds }) => secondsText(commitSeconds) },
  { title: 'OUT/S', cell: ({ sentBytesPerSecond }) => sizeText(sentBytesPerSecond) },
  { title: 'IN USE', cell: ({ sample }) => sizeText(sample.status?.dbSizeInUse) },
  { title: 'QUOTA', cell: ({ sample }) => partText(quotaPartOf(sample)) },
  { title: 'INDEX', cell: ({ sample }) => countText(sample.status?.raftAppliedIndex) },
];

const REQUEST_COLUMNS: readonly Column<RequestRates>[] = [
  { title: 'REQUEST', isText: true, cell: ({ kind }) => kind },
  { title: '/S', cell: ({ perSecond }) => rateText(perSecond) },
  { title: 'FAILED/S', cell: ({ failedPerSecond }) => rateText(failedPerSecond) },
  { title: 'P99', cell: ({ slowestSeconds }) => secondsText(slowestSeconds) },
];

const CLIENT_COLUMNS: readonly Column<ClientRates>[] = [
  { title: 'CLIENT', isText: true, cell: ({ address }) => address || UNKNOWN },
  { title: 'USER', isText: true, cell: ({ user }) => printable(user) || UNKNOWN },
  { title: 'LOAD', cell: ({ loadPart }) => partText(loadPart) },
  { title: 'REQ/S', cell: ({ perSecond }) => rateText(perSecond) },
  { title: 'DELAYED/S', cell: ({ delayedPerSecond }) => rateText(delayedPerSecond) },
  { title: 'REFUSED/S', cell: ({ refusedPerSecond }) => rateText(refusedPerSecond) },
  { title: 'MEMBER', isText: true, cell: ({ member }) => member },
];

const SLOW_COLUMNS: readonly Column<RecentSlowRequest>[] = [
  { title: 'SLOW AT', isText: true, cell: ({ atMs }) => new Date(atMs).toTimeString().slice(0, 8) },
  { title: 'REQUEST', isText: true, cell: ({ method }) => method },
  { title: 'TOOK', cell: ({ ms }) => msText(ms) },
  {
    title: 'MOSTLY',
    isText: true,
    cell: ({ steps: [first] }) => (first ? `${first.step} ${msText(first.ms)}` : UNKNOWN),
  },
  { title: 'CLIENT', isText: true, cell: ({ address }) => address || UNKNOWN },
  { title: 'USER', isText: true, cell: ({ user }) => printable(user) || UNKNOWN },
  { title: 'MEMBER', isText: true, cell: ({ member }) => member },
  { title: 'STATUS', isText: true, cell: ({ status }) => status },
];

/** The width that is reserved next to a prefix, however long the prefix is. */
const RATE_WIDTH = 10;

const PREFIX_COLUMNS: readonly Column<BusyPrefix>[] = [
  { title: 'WRITES BELOW', isText: true, cell: ({ prefix }) => prefix },
  { title: '/S', cell: ({ perSecond }) => `~${rateText(perSecond)}` },
];

const LEGEND =
  "REQ/S, REQUEST: from the members' metrics. ANSWER: response time measured from here. SYNC, COMMIT, P99: 99th percentile. LOAD: estimated share of the member's time. WRITES BELOW: estimated from a sample of the changes.";

export function frameLines({ sample, rates, busy, time }: Frame, width: number): string[] {
  const clock = time.toTimeString().slice(0, 8);
  if (sample.members.length === 0) return [`${clock}  no member responds: ${sample.problem}`];
  const slow = sample.slowRequests?.slice(0, SLOW_REQUESTS_MAX) ?? [];
  const sections = [
    [headLine(sample, clock), ...quorumLines(sample), ...alarmLines(sample), ...faultLines(sample)],
    tableLines(memberColumns(sample), rates.members, width),
    rates.requests.length === 0 ? [] : tableLines(REQUEST_COLUMNS, rates.requests, width),
    rates.clients.length === 0 ? [] : tableLines(CLIENT_COLUMNS, rates.clients, width),
    slow.length === 0 ? [] : tableLines(SLOW_COLUMNS, slow, width),
    busyLines(busy, width),
    wrapped(LEGEND, width),
  ];
  return sections
    .filter((lines) => lines.length > 0)
    .flatMap((lines) => ['', ...lines])
    .slice(1);
}

function headLine({ members, problem }: Sample, clock: string): string {
  if (problem !== '') return `${clock}  only the metrics can be read: ${problem}`;
  const answering = members.flatMap(({ status }) => status ?? []);
  const leader = members.find(({ id }) => answering.some((status) => status.leader === id));
  const revision = Math.max(0, ...answering.map(({ header }) => header?.revision ?? 0));
  const term = Math.max(0, ...answering.map(({ raftTerm }) => raftTerm));
  const count = `${answering.length} of ${members.length} members respond`;
  return `${clock}  ${count}  leader ${leader?.name ?? 'unknown'}  term ${term}  revision ${revision}`;
}

function quorumLines(sample: Sample): string[] {
  const advice = 'Run "doctor" for the remedy.';
  if (sample.problem !== '') return [`!! no leader, so authentication is not possible. ${advice}`];
  if (hasQuorum(sample) || sample.members.some(({ status }) => status?.leader)) return [];
  const voters = votersOf(sample);
  const missing = voters.filter((member) => !isAlive(sample, member)).map(({ name }) => name);
  return [
    `!! no majority: ${quorumOf(sample)} of ${voters.length} are needed; missing: ${missing.join(', ')}. ${advice}`,
  ];
}

/** The stalled disks and broken links, which the figures do not show. */
function faultsOf(sample: Sample): Finding[] {
  return [...checkStalls(sample), ...checkLinks(sample)];
}

function faultLines(sample: Sample): string[] {
  return faultsOf(sample).map(({ subjects, problem }) => `!! ${subjects.join(', ')}: ${problem}`);
}

function alarmLines({ members }: Sample): string[] {
  // All members list the same alarms, but any other error is about the member that reports it.
  const lines = members.flatMap(({ name, status }) =>
    (status?.errors ?? []).map((error) => `!! ${error.includes('alarm:') ? '' : `${name}: `}${error.trim()}`),
  );
  return [...new Set(lines)];
}

function busyLines(busy: Busy | undefined, width: number): string[] {
  if (busy === undefined) return [];
  if (busy.problem !== '') return [`WRITES BELOW: unknown (${busy.problem})`];
  const rows = busy.prefixes
    .slice(0, PREFIXES_MAX)
    .map((row) => ({ ...row, prefix: cut(row.prefix, width - RATE_WIDTH) }));
  return rows.length === 0 ? [] : tableLines(PREFIX_COLUMNS, rows, width);
}

function answerMsOf({ endpoints, status }: MemberSample): number {
  return endpoints.find((each) => each.status === status)?.answerMs ?? 0;
}

function roleOf(all: Sample, member: MemberSample): string {
  const { id, status, endpoints } = member;
  if (isSkipped(member, all)) return 'no TLS';
  if (status === undefined)
    return endpoints.some(({ state }) => state === 'leaderless') ? 'no leader' : 'no answer';
  if (status.isLearner) return 'learner';
  return status.leader === id ? 'leader' : 'follower';
}

function countText(value: number | undefined): string {
  return value === undefined ? UNKNOWN : String(Math.round(value));
}

function rateText(value: number | undefined): string {
  return value !== undefined && value > 0 && value < 10 ? value.toFixed(1) : countText(value);
}

function sizeText(value: number | undefined): string {
  return value === undefined ? UNKNOWN : bytesText(value);
}

function quotaPartOf(sample: MemberSample): number | undefined {
  return sample.status && quotaOf(sample) > 0 ? countedBytes(sample) / quotaOf(sample) : undefined;
}

function partText(value: number | undefined): string {
  return value === undefined ? UNKNOWN : `${Math.round(value * 100)}%`;
}

function secondsText(value: number | undefined): string {
  return value === undefined ? UNKNOWN : msText(value * 1000);
}

function msText(ms: number): string {
  return ms >= 1000 ? `${(ms / 1000).toFixed(1)}s` : `${ms < 10 ? ms.toFixed(1) : Math.round(ms)}ms`;
}

/** For programs: one object a frame. */
export function frameJson({ sample, rates, busy, time }: Frame): string {
  const members = rates.members.map(({ sample: member, ...rest }) => ({
    id: member.id.toString(16),
    name: member.name,
    role: roleOf(sample, member),
    answerMs: answerMsOf(member),
    dbSize: member.status?.dbSize,
    dbSizeInUse: member.status?.dbSizeInUse,
    quotaPart: quotaPartOf(member),
    raftAppliedIndex: member.status?.raftAppliedIndex,
    ...rest,
  }));
  const { problem } = sample;
  const result = { time: time.toISOString(), problem: problem || undefined, members };
  return JSON.stringify({
    ...result,
    findings: faultsOf(sample).map(({ code, subjects, problem }) => ({ code, subjects, problem })),
    requests: rates.requests,
    clients: rates.clients,
    slowRequests: sample.slowRequests,
    writes: busy?.prefixes,
  });
}
