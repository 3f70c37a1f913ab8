/** The alarm NOSPACE, databases near their quota or their memory, and files that are mostly empty. */
import { bytesText } from '../../../base/platform/index.js';
import { compaction, defragmentation, throughSoundMembers } from '../commands.js';
import { alarmed, type Facts, isQuoin, type MemberFacts, nameOf, responding } from '../facts.js';
import type { Finding } from '../finding.js';
import { isDataInDoubt } from './hashes.js';
import { memoryAdvice, nearMemoryLimit, shortOfMemory } from './memory.js';

const QUOTA_USED = 'quoin_quota_used_bytes';
const QUOTA_PART_MAX = 0.8;
/** etcd's default, assumed for a member that does not report its quota. */
const QUOTA_BYTES_DEFAULT = 2 ** 31;
/** Smaller files are not worth a defragmentation. */
const FREE_BYTES_MIN = 100_000_000;
const FREE_PART_MAX = 0.5;

export function checkSpace(facts: Facts): Finding[] {
  const alarm = alarmed(facts, 'NOSPACE').length > 0 ? noSpace(facts) : undefined;
  const findings = alarm === undefined ? nearQuota(facts) : [alarm];
  findings.push(...nearMemoryLimit(facts, alarm?.variant === 'memory' ? alarm.subjects : []));
  if (!findings.some(({ commands }) => commands.some((line) => line.startsWith('defrag')))) {
    findings.push(...mostlyFree(facts));
  }
  findings.push(...pagesBeyondQuota(facts));
  if (!isDataInDoubt(facts)) return findings;
  const remedy = "First resolve the difference between the members' data, and then run doctor again.";
  return findings.map((finding) => ({ ...finding, variant: 'later', remedy, commands: [] }));
}

type Sizes = Pick<MemberFacts, 'status' | 'metrics'>;

/** 0 if it is not known, and negative if there is none. */
export function quotaOf({ status, metrics }: Sizes): number {
  return status?.dbSizeQuota || (metrics?.sum('etcd_server_quota_backend_bytes') ?? 0);
}

/** What counts towards the quota. Quoin reports it, its releases up to 0.6 count the pages in use, and etcd counts the file. */
export function countedBytes(member: Sizes): number {
  const { status, metrics } = member;
  return metrics?.sum(QUOTA_USED) ?? (isQuoin(member) ? status?.dbSizeInUse : status?.dbSize) ?? 0;
}

/** True for a release of Quoin up to 0.6. */
export function countsPages(member: Sizes): boolean {
  return isQuoin(member) && member.metrics?.sum(QUOTA_USED) === undefined;
}

/** A sentence to append to a reason, if an upgrade may give one of these members room. */
function olderReleases(tight: readonly MemberFacts[]): string {
  const names = tight.filter(countsPages).map(nameOf).join(', ');
  return names && ` Quoin 0.6 and earlier (${names}) count whole pages, so an upgrade may make room.`;
}

function isTight(member: MemberFacts, bytes: number): boolean {
  const quota = quotaOf(member) || QUOTA_BYTES_DEFAULT;
  return quota > 0 && bytes > quota * QUOTA_PART_MAX;
}

/** What frees space on these members: a defragmentation alone, a compaction first, or only deleting keys. */
function relief(
  facts: Facts,
  tight: readonly MemberFacts[],
): Pick<Finding, 'remedy' | 'commands' | 'variant'> {
  const defragment = defragmentation(responding(facts));
  if (!tight.some((member) => isTight(member, member.status!.dbSizeInUse))) {
    const remedy = 'Much of the file is free, but etcd counts all of it. Defragment it';
    return { variant: 'fragmented', remedy, commands: [defragment] };
  }
  const compact = compaction(facts);
  if (compact.length === 0 && !tight.every(isQuoin)) {
    // etcd frees the pages of a compaction with its next writes, and the alarm allows none.
    const remedy =
      'The history is already compacted, but etcd may still count the freed space as in use. If the database fills again, delete keys or raise --quota-backend-bytes. Defragment it';
    return { variant: 'compacted', remedy, commands: [defragment] };
  }
  if (compact.length === 0) {
    const remedy =
      'The history is already compacted. Delete keys that you do not need, or restart the members with a larger --quota-backend-bytes. Then run doctor again.';
    return { variant: 'live-data', remedy, commands: [] };
  }
  const remedy =
    'Delete what you do not need, or raise --quota-backend-bytes on all members. A compaction discards all old revisions. Compact and defragment';
  return { remedy, commands: [...compact, defragment] };
}

function noSpace(facts: Facts): Finding {
  const disarm = `alarm disarm${throughSoundMembers(facts)}`;
  const common = {
    severity: 'error',
    code: 'alarm-nospace',
    reason: 'The cluster accepts only reads and deletes until the alarm is disarmed.',
  } as const;
  const tight = responding(facts).filter((member) => isTight(member, countedBytes(member)));
  const short = shortOfMemory(facts);
  // Compacting helps with both, but a larger quota does not help a member without memory.
  if (short.length > 0) {
    const advice = memoryAdvice(facts, short);
    const remedy = advice.commands.length > 0 ? advice.remedy : `${advice.remedy} Then disarm the alarm:`;
    const problem = `${advice.problem} (alarm NOSPACE)`;
    return {
      ...common,
      ...advice,
      variant: 'memory',
      problem,
      remedy,
      commands: [...advice.commands, disarm],
    };
  }
  if (tight.length === 0) {
    const largest = Math.max(...responding(facts).map(countedBytes));
    return {
      ...common,
      variant: 'stale',
      subjects: [],
      problem: `the alarm NOSPACE is still raised, although there is room again (${bytesText(largest)} used)`,
      remedy: 'Disarm the alarm. With --autopilot, the members do that themselves:',
      commands: [disarm],
    };
  }
  const advice = relief(facts, tight);
  const problem =
    advice.variant === 'fragmented'
      ? 'the database file is too large for the quota, although its data fits (alarm NOSPACE)'
      : 'the database has reached its quota (alarm NOSPACE)';
  const reason = common.reason + olderReleases(tight);
  const finding = { ...common, subjects: tight.map(nameOf), problem, reason, ...advice };
  if (advice.commands.length === 0) return finding;
  return {
    ...finding,
    remedy: `${advice.remedy}, and then disarm the alarm:`,
    commands: [...advice.commands, disarm],
  };
}

function nearQuota(facts: Facts): Finding[] {
  const tight = responding(facts).filter(
    (member) => quotaOf(member) > 0 && isTight(member, countedBytes(member)),
  );
  const [first] = tight;
  if (first === undefined) return [];
  const part = Math.round((100 * countedBytes(first)) / quotaOf(first));
  const advice = relief(facts, tight);
  return [
    {
      severity: 'warning',
      code: 'quota-nearly-used',
      subjects: tight.map(nameOf),
      problem: `the database uses ${bytesText(countedBytes(first))}, ${part}% of its quota of ${bytesText(quotaOf(first))}`,
      reason: `When it is full, the cluster refuses writes.${olderReleases(tight)}`,
      ...advice,
      remedy: advice.commands.length === 0 ? advice.remedy : `${advice.remedy}:`,
    },
  ];
}

/** Not reported during NOSPACE, when the quota itself is the problem. */
function pagesBeyondQuota(facts: Facts): Finding[] {
  const pageBytes = ({ status }: MemberFacts): number => status!.dbSizeInUse;
  const found = responding(facts).filter(
    (member) => countedBytes(member) < quotaOf(member) && pageBytes(member) > quotaOf(member),
  );
  const [largest] = [...found].sort((a, b) => pageBytes(b) - pageBytes(a));
  if (largest === undefined || alarmed(facts, 'NOSPACE').length > 0) return [];
  return [
    {
      severity: 'warning',
      code: 'pages-exceed-quota',
      subjects: found.map(nameOf),
      problem: `the data fits the quota of ${bytesText(quotaOf(largest))}, but its pages take ${bytesText(pageBytes(largest))}`,
      reason: 'With this data, a member of Quoin 0.6 or earlier would raise NOSPACE, and one of etcd might.',
      remedy: `Before you add such a member or go back to one, restart all members with --quota-backend-bytes=${Math.ceil(pageBytes(largest) / QUOTA_PART_MAX)} or more.`,
      commands: [],
    },
  ];
}

function mostlyFree(facts: Facts): Finding[] {
  const free = ({ status }: MemberFacts): number => status!.dbSize - status!.dbSizeInUse;
  const found = responding(facts).filter(
    (member) =>
      !member.isLearner &&
      free(member) > FREE_BYTES_MIN &&
      free(member) > member.status!.dbSize * FREE_PART_MAX,
  );
  const [first] = found;
  if (first === undefined) return [];
  return [
    {
      severity: 'warning',
      code: 'database-fragmented',
      subjects: found.map(nameOf),
      problem: `${bytesText(free(first))} of the ${bytesText(first.status!.dbSize)} of the database file are free`,
      reason: 'The free pages occupy disk space, and etcd counts them towards the quota.',
      remedy: found.every(isQuoin)
        ? 'A member defragments by itself, unless writes refill the file or its log says "failed to defragment". To do it now, one member at a time:'
        : 'Defragment one member at a time. An etcd member serves no requests while it defragments:',
      commands: found.map((member) => defragmentation([member])),
    },
  ];
}
