/** A continuous backup that has fallen behind, fails, is damaged or is shared. A cluster without one is not reported. */
import { timeText } from '../../../base/platform/index.js';
import { type Facts, type MemberFacts, nameOf } from '../facts.js';
import type { Finding } from '../finding.js';

/** A takeover by another member and a few retries take seconds. */
const LAG_SECONDS_MAX = 60;

const READ_THE_LOG = 'The log of the member has the cause after "the backup failed".';

/** The findings that follow from one gauge. */
const NOTICES: Record<string, Omit<Finding, 'subjects' | 'commands'>> = {
  forked: {
    severity: 'warning',
    code: 'backup-forked',
    problem: 'the archive of the backup has a fork, because two clusters have written to it',
    reason:
      'A restore needs --timeline, and --restore-from cannot start a cluster without --restore-timeline.',
    remedy:
      'Give the other cluster its own --backup-url. "quoinutl backup list" shows its timeline, and "quoinutl backup prune --timeline ID" deletes it. If it is the cluster from before a restore, add --end-only to keep its data.',
  },
  timeline_lost: {
    severity: 'warning',
    code: 'backup-lost',
    problem: "the cluster's earlier backup has vanished from the archive, and a new one was begun",
    reason:
      'Earlier states cannot be restored. If a volume is not mounted, the new backup may be on the same disk as the data.',
    remedy: 'Check that the backup volume is mounted, and that nothing deletes objects from the bucket.',
  },
  clock_suspect: {
    severity: 'warning',
    code: 'backup-clock',
    problem:
      "a member's clock has stepped within the last day, or differs from that of the previous uploader or the bucket",
    reason: 'A restore to a time at which the clock was wrong may be refused. Revisions are not affected.',
    remedy: 'Check the time synchronization of the host.',
  },
};

const metricOf = ({ metrics }: MemberFacts, name: string): number | undefined =>
  metrics?.sum(`quoin_backup_${name}`);

/** True for a learner that backs up a cluster whose voters do not. It is meant to stay, whatever they run. */
export function isBackupLearner({ members }: Facts, member: MemberFacts): boolean {
  const isBacking = (each: MemberFacts): boolean => metricOf(each, 'lag_seconds') !== undefined;
  return isBacking(member) && members.filter(isBacking).every(({ isLearner }) => isLearner);
}

/** etcd and releases up to 0.6 do not report whether they encrypt. */
export function notePlainBackup({ members }: Facts): Finding[] {
  const subjects = members.filter((member) => metricOf(member, 'encrypted') === 0).map(nameOf);
  if (subjects.length === 0) return [];
  return [
    {
      severity: 'note',
      code: 'backup-not-encrypted',
      subjects,
      problem: 'the archive of the backup is not encrypted',
      reason: 'Whoever can read it has every value, the password hashes and recent login tokens.',
      remedy:
        'To encrypt it, give every member --backup-key-file, and a --backup-url with no archive yet. With --config-file, set both in that file.',
      commands: [],
    },
  ];
}

export function checkBackup({ members, nowMs }: Facts): Finding[] {
  const backing = members.filter((member) => metricOf(member, 'lag_seconds') !== undefined);
  if (backing.length === 0) return [];
  const findings: Finding[] = [];
  const failing = backing.filter((member) => metricOf(member, 'failing') === 1).map(nameOf);
  const lagSeconds = Math.min(...backing.map((member) => metricOf(member, 'lag_seconds')!));
  const intervalSeconds = Math.max(...backing.map((member) => metricOf(member, 'interval_seconds') ?? 0));
  const safe = `the last safe moment was ${Math.round(lagSeconds)} s ago, at ${timeText(Math.round(nowMs - 1000 * lagSeconds))}`;
  if (lagSeconds > LAG_SECONDS_MAX + intervalSeconds) {
    findings.push({
      severity: 'error',
      code: 'backup-behind',
      subjects: failing,
      problem: `the backup is behind: ${safe}`,
      reason: 'If the cluster is lost now, later changes cannot be restored.',
      remedy: `Check the archive's address, credentials and free space. ${READ_THE_LOG}`,
      commands: [],
    });
  } else if (failing.length > 0) {
    findings.push({
      severity: 'warning',
      code: 'backup-failing',
      subjects: failing,
      problem: `a backup task fails; ${safe}`,
      reason: 'The member retries, and leaves a gap in the archive if the failure lasts.',
      remedy: READ_THE_LOG,
      commands: [],
    });
  }
  if (backing.some((member) => metricOf(member, 'damaged') === 1)) {
    findings.push({
      severity: 'error',
      code: 'backup-damaged',
      subjects: [],
      problem: 'the last scheduled verification found damage in the archive',
      reason: 'Some earlier states cannot be restored. A new base snapshot protects the later ones.',
      remedy: '"quoinutl backup verify" names the damaged objects and what can still be restored.',
      commands: [],
    });
  }
  for (const [metric, finding] of Object.entries(NOTICES)) {
    const subjects = backing.filter((member) => metricOf(member, metric) === 1).map(nameOf);
    if (subjects.length > 0) findings.push({ ...finding, subjects, commands: [] });
  }
  return findings;
}
