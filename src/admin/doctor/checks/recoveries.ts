/**
 * Members that wait or repair, automatic actions that repeat, and the preserved data directories that they leave
 * behind.
 */
import { bytesText } from '../../../base/platform/index.ts';
import type { MemberCondition } from '../../../rpc/wire/index.ts';
import { type Voice, voicesOf } from '../conditions.ts';
import { conditionOf, type Facts, type MemberFacts, nameOf } from '../facts.ts';
import type { Finding } from '../finding.ts';
import { groupsOf } from '../groups.ts';

const HOUR_MS = 3_600_000;
/** One fault can take two steps, such as a repair and then a new ID. */
const RECOVERIES_MIN = 3;
/** Scaling from five members to one takes four actions of one kind. */
const ACTIONS_PER_HOUR_MIN = 5;
/** Preserved data directories below this size are listed, but cause no finding. */
const COPY_BYTES_MIN = 500_000_000;

export function checkRecoveries(facts: Facts): Finding[] {
  const voices = voicesOf(facts);
  return [
    ...voices.flatMap(repeatedRepairs),
    ...facts.members.flatMap((member) => repeatedActions(facts, member)),
    ...voices.flatMap(copies),
  ];
}

/** True if the member keeps repairing itself, which also explains its lost connections. */
export function keepsRecovering(member: MemberFacts): boolean {
  return (conditionOf(member)?.recoveries ?? 0) >= RECOVERIES_MIN;
}

/** The finding for a process that runs, but serves no clients. */
export function notServing(subject: string, condition: MemberCondition | undefined): Finding {
  const finding = { subjects: [subject], commands: [] };
  const why = condition?.reason ? `: ${condition.reason}` : '';
  if (condition !== undefined && condition.memoryNeededBytes > 0) {
    return {
      ...finding,
      severity: 'error',
      code: 'member-withdrawn',
      problem: `has stopped serving${why}`,
      reason:
        'It has too little memory for the data. It keeps its files, but serves no clients, does not vote and uploads no backup, so the cluster has one current replica fewer.',
      remedy:
        'Give it the amount of memory or JavaScript heap that it reports, before you stop any other member.',
    };
  }
  if (condition?.phase === 'waiting') {
    return {
      ...finding,
      severity: 'error',
      code: 'member-waiting',
      problem: `is running, but is waiting${why}`,
      reason: 'It serves no clients, and keeps its files.',
      remedy:
        'It continues automatically once the cause is fixed. If you cannot fix the cause, follow one of the remedies that the member reports. A restart does not help. The member may have the only copy of its data, so delete nothing.',
    };
  }
  if (condition?.phase === 'repairing') {
    return {
      ...finding,
      severity: 'error',
      code: 'member-repairing',
      problem: `is repairing its files${why}`,
      reason: 'It serves no clients and does not vote until it has finished.',
      remedy:
        'A repair needs a healthy peer and free disk space. If it has both, wait, and do not restart the member. Otherwise follow one of the remedies that it reports.',
    };
  }
  return {
    ...finding,
    severity: 'warning',
    code: 'member-starting',
    problem: `is running, but does not serve clients yet${why}`,
    reason: 'It is opening its data, waiting for a majority, or catching up with the leader.',
    remedy: 'Start the other members if they are down. Do not restart this one. Its log shows its progress.',
  };
}

function repeatedRepairs({ label, condition }: Voice): Finding[] {
  if (condition.recoveries < RECOVERIES_MIN) return [];
  return [
    {
      severity: 'error',
      code: 'repairs-repeat',
      subjects: [label],
      problem: `has needed ${condition.recoveries} repairs or new member IDs in short succession`,
      reason:
        'Repeated damage suggests that the disk is failing. The member waits longer before each further attempt.',
      remedy:
        'If its log reports damage or I/O errors, replace the disk, and keep the old one until the member has caught up. If it reports a lack of disk space, enlarge the disk. If it reports that the member was removed, find out who is removing it.',
      commands: [],
    },
  ];
}

function repeatedActions({ nowMs }: Facts, member: MemberFacts): Finding[] {
  if (keepsRecovering(member)) return [];
  // A busy member defragments as a matter of routine.
  const recent = (member.actions ?? []).filter(
    ({ action, atMs }) => action !== 'defragment' && nowMs - atMs < HOUR_MS,
  );
  return groupsOf(recent, ({ action }) => action)
    .filter((same) => same.length >= ACTIONS_PER_HOUR_MIN)
    .map((same) => {
      const { action, message } = same.at(-1)!;
      return {
        severity: 'warning',
        code: 'action-repeats',
        subjects: [nameOf(member)],
        problem: `has taken the action ${action} ${same.length} times in the last hour${message === '' ? '' : ` (${message})`}`,
        reason: 'When an automatic action repeats, the problem that triggers it has not been fixed.',
        remedy: /^repair-|damaged/.test(action)
          ? 'Look for I/O errors in the kernel log, and replace the disk.'
          : 'Search its log for "automatic action", and fix the cause that those lines report.',
        commands: [],
      };
    });
}

function copies({ label, condition }: Voice): Finding[] {
  if (condition.copyBytes < COPY_BYTES_MIN) return [];
  return [
    {
      severity: 'warning',
      code: 'copies-take-room',
      subjects: [label],
      problem: `keeps ${bytesText(condition.copyBytes)} of old data in preserved data directories`,
      reason:
        'A preserved data directory is deleted automatically only when its disk space is needed and the cluster has all the writes in it.',
      remedy:
        'List them with "quoinutl copies list --data-dir DIR". One that comes from another incarnation of the cluster, such as from before a restore, may hold the only record of some writes. Once you are sure that you do not need one, run "quoinutl copies delete NAME --data-dir DIR".',
      commands: [],
    },
  ];
}
