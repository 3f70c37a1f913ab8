/** Disks that are too slow for a log that every write waits for. */
import { type Facts, type MemberFacts, nameOf } from '../facts.js';
import type { Finding } from '../finding.js';

/** Fewer samples are meaningless, because the first ones after startup are always slow. */
const COUNT_MIN = 100;
/** One heartbeat interval. Slower syncs cause leader elections. */
const SYNC_SECONDS_MAX = 0.1;
const COMMIT_SECONDS_MAX = 0.25;

export function checkDisks({ members }: Facts): Finding[] {
  return [
    ...slow(members, 'etcd_disk_wal_fsync_duration_seconds', SYNC_SECONDS_MAX, {
      code: 'disk-sync-slow',
      what: '1% of the writes to the log take',
      reason: 'Every write waits for the log, and a long wait on the leader can cause an election.',
      remedy:
        'Move the log to a faster or dedicated disk (--wal-dir). Measure the disk with "fio --fdatasync=1".',
    }),
    ...slow(members, 'etcd_disk_backend_commit_duration_seconds', COMMIT_SECONDS_MAX, {
      code: 'disk-commit-slow',
      what: '1% of the commits to the database take',
      reason: 'Slow commits delay requests and make the log grow.',
      remedy: 'Move the data directory to a faster disk, or send smaller transactions.',
    }),
  ];
}

interface Words {
  readonly code: string;
  readonly what: string;
  readonly reason: string;
  readonly remedy: string;
}

function slow(
  members: readonly MemberFacts[],
  metric: string,
  secondsMax: number,
  { code, what, reason, remedy }: Words,
): Finding[] {
  return members.flatMap((member) => {
    const times = member.metrics?.histogram(metric);
    const seconds = times?.quantile(0.99) ?? 0;
    if (times === undefined || times.count < COUNT_MIN || seconds <= secondsMax) return [];
    const problem = `${what} ${Math.round(seconds * 1000)} ms or more, measured since the member started`;
    return [{ severity: 'warning', code, subjects: [nameOf(member)], problem, reason, remedy, commands: [] }];
  });
}
