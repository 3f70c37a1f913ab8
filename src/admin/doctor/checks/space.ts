/** The alarm NOSPACE, databases near their quota, their memory or the end of their disk, and space that could be freed. */
import { bytesText, diskReserveFor } from '../../../base/platform/index.ts';
import { defragmentation, throughSoundMembers } from '../commands.ts';
import { mayOverfillEtcd, quotaForEtcd } from '../etcd-quota.ts';
import { alarmed, type Facts, isQuoin, type MemberFacts, nameOf, responding, uptimeOf } from '../facts.ts';
import type { Finding } from '../finding.ts';
import {
  AUTO_COMPACTION_ADVICE,
  compactionNote,
  countedBytes,
  hasAutoCompaction,
  isMostlyHistory,
  isTight,
  quotaOf,
  relief,
  usefulCompaction,
} from '../quota.ts';
import { isDataInDoubt } from './hashes.ts';
import { memoryAdvice, nearMemoryLimit, shortOfMemory } from './memory.ts';

/** Old revisions that nothing compacts are reported from this part of the quota on. */
const HISTORY_PART_MIN = 0.25;
/** A job may compact once a day. */
const COMPACTION_SECONDS_MAX = 25 * 3600;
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

export function noteSpace(facts: Facts): Finding[] {
  return [...unusedDatabases(facts), ...tooFullForEtcd(facts)];
}

type Advice = Pick<Finding, 'variant' | 'subjects' | 'problem' | 'remedy' | 'commands'>;

function noSpace(facts: Facts): Finding {
  const disarm = `alarm disarm${throughSoundMembers(facts)}`;
  const tight = responding(facts).filter((member) => isTight(member, countedBytes(member)));
  const advice = fullMemory(facts, disarm) ?? fullDisk(facts, disarm) ?? fullQuota(facts, tight, disarm);
  const reason = 'The cluster accepts only reads and deletes until the alarm is disarmed.';
  return { severity: 'error', code: 'alarm-nospace', reason, ...advice };
}

/** Compacting helps with the memory and the quota, but a larger quota does not help a member without memory. */
function fullMemory(facts: Facts, disarm: string): Advice | undefined {
  const short = shortOfMemory(facts);
  if (short.length === 0) return undefined;
  const { subjects, problem, remedy, commands } = memoryAdvice(facts, short);
  return {
    variant: 'memory',
    subjects,
    problem: `${problem} (alarm NOSPACE)`,
    remedy: commands.length > 0 ? remedy : `${remedy} Then disarm the alarm:`,
    commands: [...commands, disarm],
  };
}

/**
 * The pages that a compaction frees are used again, so it helps even where there is too little disk space for a
 * defragmentation.
 */
function fullDisk(facts: Facts, disarm: string): Advice | undefined {
  const missingOf = ({ metrics }: MemberFacts): number => metrics?.sum('quoin_disk_missing_bytes') ?? 0;
  const ids = alarmed(facts, 'NOSPACE');
  const short = responding(facts).filter((member) => ids.includes(member.id) && missingOf(member) > 0);
  if (short.length === 0) return undefined;
  const problem = 'the database has outgrown its quota, and its disk is nearly full (alarm NOSPACE)';
  const common = { variant: 'disk', subjects: short.map(nameOf), problem };
  const enlarge = `Enlarge the disk or move other files off it, so that at least ${bytesText(Math.max(...short.map(missingOf)))} more are free`;
  const compact = usefulCompaction(facts, short);
  if (compact.length > 0) {
    const remedy = `${enlarge}, or compact. ${compactionNote(short)} Compact, and then disarm the alarm:`;
    return { ...common, remedy, commands: [...compact, disarm] };
  }
  const isViewed = ({ metrics }: MemberFacts) =>
    (metrics?.sum('etcd_mvcc_db_open_read_transactions') ?? 0) > 0;
  const view = short.some(isViewed)
    ? ' A snapshot or a backup is keeping the free pages of the file in use, so it may be enough to wait until it finishes.'
    : '';
  const remedy = `${enlarge}. The member then disarms the alarm by itself.${view}`;
  if (short.some((member) => missingOf(member) >= diskReserveFor(quotaOf(member))))
    return { ...common, remedy, commands: [] };
  return {
    ...common,
    remedy: `${remedy} Until then, disarm the alarm to use the remaining space:`,
    commands: [disarm],
  };
}

function fullQuota(facts: Facts, tight: readonly MemberFacts[], disarm: string): Advice {
  if (tight.length === 0) {
    const largest = Math.max(...responding(facts).map(countedBytes));
    return {
      variant: 'stale',
      subjects: [],
      problem: `the alarm NOSPACE is still raised, although there is free space again (${bytesText(largest)} used)`,
      remedy:
        'A running Quoin member disarms its own alarm once it has had enough free space for ten seconds. Unless someone raised this alarm on purpose to stop writes, disarm it:',
      commands: [disarm],
    };
  }
  const { makesRoom, remedy, commands, ...kind } = relief(facts, tight);
  const common = { ...kind, subjects: tight.map(nameOf) };
  const problem =
    kind.variant === 'fragmented'
      ? 'the database file is too large for the quota, although its data fits (alarm NOSPACE)'
      : 'the database has reached its quota (alarm NOSPACE)';
  if (commands.length > 0)
    return {
      ...common,
      problem,
      remedy: `${remedy}, and then disarm the alarm:`,
      commands: [...commands, disarm],
    };
  if (!makesRoom) return { ...common, problem, remedy: `${remedy}. Then run doctor again.`, commands };
  return {
    ...common,
    problem: `${usageOf(tight[0]!)}, and the alarm NOSPACE is still raised`,
    remedy: `${remedy}. Until then, disarm the alarm to use the remaining space:`,
    commands: [disarm],
  };
}

function usageOf(member: MemberFacts): string {
  const [bytes, quota] = [countedBytes(member), quotaOf(member)];
  const part = quota > 0 ? `, ${Math.round((100 * bytes) / quota)}% of its quota of ${bytesText(quota)}` : '';
  return `the database uses ${bytesText(bytes)}${part}`;
}

function nearQuota(facts: Facts): Finding[] {
  const tight = responding(facts).filter(
    (member) => quotaOf(member) > 0 && isTight(member, countedBytes(member)),
  );
  const [first] = tight;
  if (first === undefined) return growingHistory(facts);
  const { makesRoom: _, ...advice } = relief(facts, tight);
  return [
    {
      severity: 'warning',
      code: 'quota-nearly-used',
      subjects: tight.map(nameOf),
      problem: usageOf(first),
      reason: 'When it is full, the cluster refuses writes.',
      ...advice,
      remedy: advice.remedy + (advice.commands.length === 0 ? '.' : ':'),
    },
  ];
}

/** A member knows only of the compactions since its start, and of the revision of the last one. */
function hasRecentCompaction(facts: Facts, member: MemberFacts): boolean {
  const figure = (name: string): number => member.metrics?.sum(`etcd_debugging_mvcc_${name}`) ?? 0;
  if (figure('compact_revision') <= 0) return false;
  const last = figure('db_compaction_last');
  return (last > 0 ? facts.nowMs / 1000 - last : (uptimeOf(facts, member) ?? 0)) < COMPACTION_SECONDS_MAX;
}

function growingHistory(facts: Facts): Finding[] {
  const members = responding(facts);
  if (members.some((member) => hasAutoCompaction(member) || hasRecentCompaction(facts, member))) return [];
  const found = members.find(
    (member) =>
      quotaOf(member) > 0 &&
      countedBytes(member) > quotaOf(member) * HISTORY_PART_MIN &&
      isMostlyHistory(member),
  );
  if (found === undefined) return [];
  return [
    {
      severity: 'warning',
      code: 'history-not-compacted',
      subjects: [],
      problem: `${usageOf(found)}, mostly for old revisions, and nothing compacts them`,
      reason: 'Every write adds a revision. When they fill the quota, the cluster refuses writes.',
      remedy: `Unless one of your clients compacts the history, ${AUTO_COMPACTION_ADVICE}.`,
      commands: [],
    },
  ];
}

function unusedDatabases(facts: Facts): Finding[] {
  return responding(facts).flatMap((member): Finding[] => {
    const bytes = member.metrics?.sum('quoin_unused_database_bytes') ?? 0;
    if (bytes === 0) return [];
    return [
      {
        severity: 'note',
        code: 'unused-database',
        subjects: [nameOf(member)],
        problem: `an unused database takes ${bytesText(bytes)} in the data directory (member/snap/db.unused* or member/replaced*)`,
        reason:
          'The member found two database files when it started. It uses one of them, and has not deleted the other.',
        remedy:
          'If you need the disk space, move the file to another disk. Keep it until you are sure that the store has all your data.',
        commands: [],
      },
    ];
  });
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
      reason: 'With this data, an etcd member might raise NOSPACE.',
      remedy: `Before you add one or go back to etcd, restart all members with a larger quota: --quota-backend-bytes=${quotaForEtcd(countedBytes(largest))}.`,
      commands: [],
    },
  ];
}

/** Only a note, because most clusters never go back. An etcd member that is present has its own findings. */
function tooFullForEtcd(facts: Facts): Finding[] {
  const found = responding(facts).find(
    (member) => isQuoin(member) && mayOverfillEtcd(countedBytes(member), quotaOf(member)),
  );
  if (found === undefined || pagesBeyondQuota(facts).length > 0 || alarmed(facts, 'NOSPACE').length > 0)
    return [];
  return [
    {
      severity: 'note',
      code: 'quota-too-small-for-etcd',
      subjects: [],
      problem: `${usageOf(found)}, and etcd can need twice as much for the same data`,
      reason: 'An etcd member could raise NOSPACE after its defragmentation, or when the keys are rewritten.',
      remedy: `Before you add an etcd member or migrate back to etcd, restart all members with --quota-backend-bytes=${quotaForEtcd(countedBytes(found))}.`,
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
        ? 'A member defragments automatically, unless new writes are reusing the free space or its log says "failed to defragment". To defragment now, one member at a time:'
        : 'Defragment one member at a time. An etcd member serves no requests while it defragments:',
      commands: found.map((member) => defragmentation([member])),
    },
  ];
}
