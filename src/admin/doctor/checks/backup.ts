/** A continuous backup that cannot be restored, has fallen behind, fails, is damaged or is shared. A cluster without one is not reported. */
import { timeText } from '../../../base/platform/index.ts';
import { type Facts, type MemberFacts, nameOf } from '../facts.ts';
import type { Finding } from '../finding.ts';

/** It takes only seconds for another member to take over the uploads and retry a few times. */
const LAG_SECONDS_MAX = 60;

const READ_THE_LOG = 'The member logs the cause in a line that contains "the backup failed".';

/** The problem and the remedy for each cause in `quoin_backup_unrestorable`. */
const CAUSES = new Map<string, readonly [string, string]>([
  [
    'denied',
    [
      'reading the archive is denied',
      "Check the archive's address, and allow the members to read and list it.",
    ],
  ],
  [
    'listing',
    [
      "the archive's listings are wrong",
      'Use a server that implements ListObjectsV2 as Amazon S3 does, or a directory.',
    ],
  ],
  [
    'unavailable',
    [
      'reading the archive has failed for over a minute',
      "Check the archive's server or volume, and the network.",
    ],
  ],
  [
    'damaged',
    [
      'its newest objects are missing or damaged',
      'Run "quoinutl backup verify", and find out what is modifying the archive.',
    ],
  ],
  [
    'cold',
    [
      'objects that it needs are in cold storage',
      'Exempt the archive from the lifecycle rule that moves them. If the base snapshot is in cold storage, the uploading member replaces it once a day, and after a restart.',
    ],
  ],
  [
    'key',
    [
      'the encryption key does not match the archive',
      'Give every member the --backup-key-file with which the archive was written.',
    ],
  ],
  [
    'foreign',
    ['the archive belongs to another cluster', 'Set --backup-url to an empty directory or prefix.'],
  ],
]);

/** The findings that follow from one gauge. */
const NOTICES: Record<string, Omit<Finding, 'subjects' | 'commands'>> = {
  forked: {
    severity: 'warning',
    code: 'backup-forked',
    problem: 'the archive of the backup has a fork, because two clusters have written to it',
    reason:
      'A restore needs --timeline, and --restore-from cannot start a cluster without --restore-timeline.',
    remedy:
      'After a restore, hosts of the old cluster may still be serving clients, so stop them first. Give any other cluster its own --backup-url. "quoinutl backup list" shows the other timeline, and "quoinutl backup prune --timeline ID" deletes it. If that timeline belongs to this cluster as it was before a restore, add --end-only to keep its data.',
  },
  timeline_lost: {
    severity: 'warning',
    code: 'backup-lost',
    problem: "the cluster's earlier backup has vanished from the archive, and a new backup was started",
    reason:
      'Earlier states cannot be restored. If a volume is not mounted, the new backup may be on the same disk as the data.',
    remedy: 'Check that the backup volume is mounted, and that nothing deletes objects from the bucket.',
  },
  verification_skipped: {
    severity: 'warning',
    code: 'backup-unverified',
    problem:
      'the scheduled verification of the backup was skipped, for lack of memory or because of cold storage',
    reason: 'Damage in the archive may go unnoticed until a restore.',
    remedy:
      'The member logs the cause in a line that contains "skipped the verification". Double the memory of the members, or run "quoinutl backup verify" on another host.',
  },
  credentials_unclear: {
    severity: 'warning',
    code: 'backup-credentials',
    problem: 'the file of --backup-credentials has a line that may be misread',
    reason:
      'The backup may use the wrong keys or the wrong server, and the commands that restore it refuse this file.',
    remedy:
      'At its start, the member logs the number of that line with "the credentials file may be misread". Correct the file, and restart the member.',
  },
  clock_suspect: {
    severity: 'warning',
    code: 'backup-clock',
    problem:
      "a member's clock has jumped within the last day, or differs from the clock of the bucket or of the member that uploaded before it",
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

/** etcd does not report whether it encrypts. */
export function notePlainBackup({ members }: Facts): Finding[] {
  const subjects = members.filter((member) => metricOf(member, 'encrypted') === 0).map(nameOf);
  if (subjects.length === 0) return [];
  return [
    {
      severity: 'note',
      code: 'backup-not-encrypted',
      subjects,
      problem: 'the archive of the backup is not encrypted',
      reason:
        'Anyone who can read the archive can read every value, the password hashes and recent authentication tokens.',
      remedy:
        'To encrypt it, give every member --backup-key-file, and a --backup-url that does not contain an archive yet. With --config-file, set both in that file.',
      commands: [],
    },
  ];
}

/** Undefined if no member reports a fault, or if the uploader reports none and some member can read the archive. */
export function restoreFaultOf({
  members,
}: Facts): { cause: string; detail: string; subjects: string[] } | undefined {
  const samples = members.flatMap((member) =>
    (member.metrics?.samples('quoin_backup_unrestorable') ?? []).map((sample) => ({ ...sample, member })),
  );
  const faults = samples.filter(({ value }) => value === 1);
  const uploaders = faults.find(({ member }) => metricOf(member, 'uploader') === 1);
  const fault = uploaders ?? (faults.length === samples.length ? faults[0] : undefined);
  if (fault === undefined) return undefined;
  const { cause = '', detail = '' } = fault.labels;
  return { cause, detail, subjects: faults.map(({ member }) => nameOf(member)) };
}

function checkRestore(facts: Facts): Finding | undefined {
  const fault = restoreFaultOf(facts);
  if (fault === undefined) return undefined;
  const { cause, detail, subjects } = fault;
  const [problem, remedy] = CAUSES.get(cause) ?? [cause, ''];
  return {
    severity: 'error',
    code: 'backup-unrestorable',
    variant: cause,
    subjects,
    problem: `the backup cannot be restored, because ${problem}${detail === '' ? '' : ` (${detail})`}`,
    reason: 'If the cluster is lost now, its data may be lost too, even if uploads succeed.',
    remedy: `${remedy} ${READ_THE_LOG} Until that is fixed, save snapshots.`.trim(),
    commands: [],
  };
}

function checkUploads(backing: readonly MemberFacts[], nowMs: number): Finding | undefined {
  const failing = backing.filter((member) => metricOf(member, 'failing') === 1);
  const subjects = failing.map(nameOf);
  const lagSeconds = Math.min(...backing.map((member) => metricOf(member, 'lag_seconds')!));
  const intervalSeconds = Math.max(...backing.map((member) => metricOf(member, 'interval_seconds') ?? 0));
  // Without a base snapshot, the lag counts from the member's start.
  const progress = backing.every((member) => metricOf(member, 'base_timestamp_seconds') === 0)
    ? 'no member knows of a base snapshot, without which nothing can be restored'
    : `changes were uploaded until ${Math.round(lagSeconds)} s ago, at ${timeText(Math.round(nowMs - 1000 * lagSeconds))}`;
  if (lagSeconds > LAG_SECONDS_MAX + intervalSeconds) {
    return {
      severity: 'error',
      code: 'backup-behind',
      subjects,
      problem: `the backup is behind: ${progress}`,
      reason: 'If the cluster is lost now, later changes cannot be restored.',
      remedy: `Check the archive's address, credentials and free space. ${READ_THE_LOG}`,
      commands: [],
    };
  }
  if (failing.length === 0) return undefined;
  return {
    severity: 'warning',
    code: 'backup-failing',
    subjects,
    problem: `a backup task is failing; ${progress}`,
    reason: 'The member keeps retrying. If the failure persists, the archive will have a gap.',
    remedy: READ_THE_LOG,
    commands: [],
  };
}

export function checkBackup(facts: Facts): Finding[] {
  const backing = facts.members.filter((member) => metricOf(member, 'lag_seconds') !== undefined);
  if (backing.length === 0) return [];
  const first = checkRestore(facts) ?? checkUploads(backing, facts.nowMs);
  const findings = first === undefined ? [] : [first];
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
