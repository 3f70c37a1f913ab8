/** Disks that are nearly full, or too slow for a log that every write waits for. */
import { bytesText } from '../../../base/platform/index.ts';
import { type Facts, type MemberFacts, nameOf } from '../facts.ts';
import type { Finding } from '../finding.ts';

/** Fewer samples since the start are meaningless, because the first ones are always slow. */
const COUNT_MIN = 100;
/** One slow operation between two readings may be chance. */
const RECENT_COUNT_MIN = 2;
const STALLED_SECONDS_MIN = 2;
/**
 * A disk is short of space only if both the share and the bytes are low, so that neither a small empty disk nor a large
 * one with plenty of free space is reported. deploy/monitoring/rules.yaml has the same limits.
 */
const LOW = { part: 0.2, bytes: 2 ** 30 };
const CRITICAL = { part: 0.1, bytes: 2 ** 28 };
/** A repair needs free disk space for this many further copies of the database. */
const SPARE_COPIES = 2;
const MAKE_ROOM =
  'Enlarge the disk, or delete other files on it. "quoinutl copies list" shows the preserved data directories, which hold old data of the member.';

interface Operation {
  /** The common part of the names of its metrics. */
  readonly metric: string;
  readonly secondsMax: number;
  readonly code: string;
  readonly what: string;
  readonly reason: string;
  readonly remedy: string;
}

const LOG_WRITES: Operation = {
  metric: 'disk_wal_fsync',
  // One heartbeat interval. Slower syncs cause leader elections.
  secondsMax: 0.1,
  code: 'disk-sync-slow',
  what: 'writes to the log',
  reason: 'Every write waits for the log, and a long wait on the leader can cause an election.',
  remedy:
    'Move the log to a faster or dedicated disk (--wal-dir). Measure the disk with "fio --fdatasync=1".',
};

const COMMITS: Operation = {
  metric: 'disk_backend_commit',
  secondsMax: 0.25,
  code: 'disk-commit-slow',
  what: 'commits to the database',
  reason: 'Slow commits delay requests and make the log grow.',
  remedy: 'Move the data directory to a faster disk, or send smaller transactions.',
};

const LOG_PENDING = 'quoin_disk_wal_fsync_pending_seconds';
/** The signs of a stall. The log comes first, because the database waits for it. */
const STALLS = [
  { metric: LOG_PENDING, what: 'a write to the log has been waiting for the disk' },
  { metric: 'quoin_disk_wal_lag_seconds', what: 'committed writes have been missing from the log' },
  {
    metric: 'quoin_disk_backend_commit_pending_seconds',
    what: 'a commit to the database has been waiting for the disk',
  },
];

export function checkDisks(facts: Facts): Finding[] {
  return findingsOf(facts).filter(({ severity }) => severity !== 'note');
}

/** Slowness that is over leaves nothing to fix. */
export function noteDisks(facts: Facts): Finding[] {
  return findingsOf(facts).filter(({ severity }) => severity === 'note');
}

function findingsOf({ members }: Facts): Finding[] {
  return members
    .flatMap((member) => {
      const full = nearlyFull(member);
      const stall = stalled(member);
      return [
        ...(stall === undefined ? [slow(member, LOG_WRITES), slow(member, COMMITS)] : [stall]),
        ...(full.length > 0 ? full : [repairShortage(member)]),
        unknownCache(member),
      ];
    })
    .filter((finding) => finding !== undefined);
}

/** How long the latest writes to the log took, or the one that hangs; undefined if there were too few to tell. */
export function recentSyncSeconds(member: MemberFacts): number | undefined {
  return stalledSeconds(member, LOG_PENDING) ?? recentSeconds(member, LOG_WRITES);
}

/** Quoin reports the figure. For etcd it is the mean between two readings of the counters. */
function recentSeconds({ metrics, earlierMetrics }: MemberFacts, { metric }: Operation): number | undefined {
  const reported = metrics?.sum(`quoin_${metric}_recent_seconds`);
  if (reported !== undefined) return reported || undefined;
  const grown = (suffix: string): number => {
    const name = `etcd_${metric}_duration_seconds_${suffix}`;
    return (metrics?.sum(name) ?? Number.NaN) - (earlierMetrics?.sum(name) ?? Number.NaN);
  };
  return grown('count') >= RECENT_COUNT_MIN ? grown('sum') / grown('count') : undefined;
}

function nearlyFull(member: MemberFacts): Finding[] {
  const { metrics, status } = member;
  return (metrics?.samples('quoin_disk_free_bytes') ?? []).flatMap(({ labels, value: free }): Finding[] => {
    const size = metrics?.sum('quoin_disk_size_bytes', labels) ?? 0;
    if (free >= Math.min(size * LOW.part, LOW.bytes + SPARE_COPIES * (status?.dbSize ?? 0))) return [];
    const disk = labels['volume'] === 'wal' ? 'the log' : 'the data directory';
    return [
      {
        severity: free < Math.min(size * CRITICAL.part, CRITICAL.bytes) ? 'error' : 'warning',
        code: 'disk-nearly-full',
        subjects: [nameOf(member)],
        problem: `the disk of ${disk} has only ${bytesText(free)} of ${bytesText(size)} free`,
        reason:
          'A member stops when its disk is full. Repairs and defragmentations need free disk space, so they can fail earlier.',
        remedy: MAKE_ROOM,
        commands: [],
      },
    ];
  });
}

/**
 * A finding if the member's disk has no space for a snapshot in addition to its database. etcd does not report its free
 * space.
 */
export function repairShortage(member: MemberFacts): Finding | undefined {
  const free = member.metrics?.sum('quoin_disk_free_bytes', { volume: 'data' });
  const needed = SPARE_COPIES * (member.status?.dbSizeInUse ?? 0);
  if (free === undefined || free >= needed) return undefined;
  return {
    severity: 'warning',
    code: 'no-room-for-repair',
    subjects: [nameOf(member)],
    problem: `a repair needs at least ${bytesText(needed)}, but the disk of the data directory has only ${bytesText(free)} free`,
    reason:
      'If its files are damaged, the member stays down until the disk has enough free space for a snapshot in addition to those files.',
    remedy: MAKE_ROOM,
    commands: [],
  };
}

function unknownCache(member: MemberFacts): Finding | undefined {
  if (member.metrics?.sum('quoin_page_cache_unknown') !== 1) return undefined;
  return {
    severity: 'warning',
    code: 'page-cache-unknown',
    subjects: [nameOf(member)],
    problem: 'the member cannot ask which pages of its database are in the page cache',
    reason: 'While one read waits for the disk, the member serves nobody, and renews no lease.',
    remedy:
      'Run the member on Linux, and allow the system call mincore. In a systemd unit, add it to SystemCallFilter. The log of the start names the cause.',
    commands: [],
  };
}

function stalledSeconds({ metrics }: MemberFacts, metric: string): number | undefined {
  const seconds = metrics?.sum(metric) ?? 0;
  return seconds >= STALLED_SECONDS_MIN ? seconds : undefined;
}

export function isDiskStalled(member: MemberFacts): boolean {
  return stalled(member) !== undefined;
}

export function checkStalls({ members }: Facts): Finding[] {
  return members.flatMap((member) => stalled(member) ?? []);
}

function stalled(member: MemberFacts): Finding | undefined {
  const stall = STALLS.find(({ metric }) => stalledSeconds(member, metric) !== undefined);
  if (stall === undefined) return undefined;
  const ms = Math.round(1000 * stalledSeconds(member, stall.metric)!);
  const isRefusing = member.metrics?.sum('quoin_disk_stall_refusing_clients') === 1;
  return {
    severity: 'error',
    code: 'disk-stalled',
    subjects: [nameOf(member)],
    problem: `${stall.what} for ${ms} ms${isRefusing ? ', and the member sends its clients elsewhere' : ''}`,
    reason:
      'The cluster has one replica less until the disk responds, even if the member still serves its clients.',
    remedy:
      'Do not stop another member meanwhile. Check whether the disk is full, and look for I/O errors in the kernel log.',
    commands: [],
  };
}

function slow(member: MemberFacts, operation: Operation): Finding | undefined {
  const { metric, secondsMax, code, what, reason, remedy } = operation;
  const finding = {
    severity: 'warning',
    code,
    subjects: [nameOf(member)],
    reason,
    remedy,
    commands: [],
  } as const;
  const recent = recentSeconds(member, operation);
  if (recent !== undefined && recent > secondsMax) {
    return { ...finding, problem: `the latest ${what} took ${Math.round(recent * 1000)} ms each` };
  }
  const times = member.metrics?.histogram(`etcd_${metric}_duration_seconds`);
  const seconds = times?.quantile(0.99) ?? 0;
  if (times === undefined || times.count < COUNT_MIN || seconds <= secondsMax) return undefined;
  const since = `1% of the ${what} since the member started took ${Math.round(seconds * 1000)} ms or more`;
  if (recent === undefined) return { ...finding, variant: 'past', problem: since };
  return {
    ...finding,
    severity: 'note',
    variant: 'past',
    problem: `${since}, but the latest ones were fast`,
  };
}
