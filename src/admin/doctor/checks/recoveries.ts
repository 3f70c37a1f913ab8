/** Members that wait or repair, automatic actions that repeat, and the copies that they leave behind. */
import { bytesText } from '../../../base/platform/index.js';
import type { MemberCondition } from '../../../rpc/wire/index.js';
import { type Voice, voicesOf } from '../conditions.js';
import { conditionOf, type Facts, type MemberFacts, nameOf } from '../facts.js';
import type { Finding } from '../finding.js';
import { groupsOf } from '../groups.js';

const HOUR_MS = 3_600_000;
/** One fault can take two steps, such as a repair and then a new ID. */
const RECOVERIES_MIN = 3;
/** Scaling from five members to one takes four actions of one kind. */
const ACTIONS_PER_HOUR_MIN = 5;
/** Smaller copies are listed, but are no finding. */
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
      problem: `takes no part${why}`,
      reason:
        'It keeps its files, but serves no clients, does not vote and uploads no backup. The cluster has one current replica fewer.',
      remedy: 'Give it the memory or the heap that it names, before you stop any other member.',
    };
  }
  if (condition?.phase === 'waiting') {
    return {
      ...finding,
      severity: 'error',
      code: 'member-waiting',
      problem: `is running, but waits${why}`,
      reason: 'It serves no clients, and keeps its files.',
      remedy:
        'It goes on by itself once the cause is gone. Otherwise choose one of the ways out that it names. A restart does not help, and its data may be the only copy, so delete nothing.',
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
        'A repair needs a healthy peer and free room on the disk. If it has both, wait, and do not restart the member. Otherwise choose one of the ways out that it names.',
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
      problem: `has needed ${condition.recoveries} repairs or new IDs in short succession`,
      reason:
        'Damage that returns points to a failing disk. The member pauses longer before each further attempt.',
      remedy:
        'If its log reports damage or I/O errors, replace the disk, and keep the old one until the member has caught up. If it reports a lack of room, enlarge the disk. If it reports removals, find out who removes the member.',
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
        reason: 'An automatic action that repeats does not remove its cause.',
        remedy: /^repair-|damaged/.test(action)
          ? 'Look for I/O errors in the kernel log, and replace the disk.'
          : 'Search its log for "automatic action", and remove the cause that it gives.',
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
      problem: `keeps ${bytesText(condition.copyBytes)} of data that it has set aside`,
      reason:
        'A copy is deleted automatically only when its room is needed and the cluster holds all of its writes.',
      remedy:
        'Look at them with "quoinutl copies list --data-dir DIR". A copy of another history may hold the only record of some writes. Once you are sure that you do not need one, run "quoinutl copies delete NAME --data-dir DIR".',
      commands: [],
    },
  ];
}
