/** A leader that is not the voter with the highest priority. */
import { type Facts, leaderOf, nameOf, priorityOf, votersOf } from '../facts.ts';
import type { Finding } from '../finding.ts';

const WAIT = 'Nothing needs to be done.';
const RECOVERS = 'The leadership moves automatically once that is fixed.';

/** By the label of `quoin_leader_misplaced`. `old-leader` stands for a leader without that metric. */
const CAUSES: Readonly<Record<string, readonly [cause: string, remedy: string]>> = {
  'move-leader': [
    'the leadership was moved by hand',
    'The leadership returns ten minutes after the move. To return it sooner, run move-leader again.',
  ],
  'older-member': [
    'a member runs etcd, and would lose requests during a leadership transfer',
    'Replace that member with Quoin, or run move-leader.',
  ],
  'old-leader': [
    'the leader runs etcd, and ignores priorities',
    'Replace it with Quoin, or run move-leader.',
  ],
  'back-off': [
    'leader priorities have caused too many leadership transfers in the last hour',
    "The leadership can move again within an hour. Look for restarts and stalls in that member's log, or run move-leader.",
  ],
  probation: ['that member has been healthy for only a few seconds', WAIT],
  unreachable: ['that member does not respond to the leader', RECOVERS],
  'few-peers': ['that member reaches fewer voters than the leader does', RECOVERS],
  'slow-disk': ["that member's disk is slow", RECOVERS],
  starting: ['that member is still starting', WAIT],
  stopping: ['that member is stopping', WAIT],
  behind: ['that member has not caught up', RECOVERS],
  starved: ['that member is starved of CPU time', RECOVERS],
  'low-memory': ['that member is short of memory', RECOVERS],
};

export function checkPlacement(facts: Facts): Finding[] {
  const leader = leaderOf(facts);
  if (leader === undefined) return [];
  const voters = votersOf(facts).flatMap((member) => {
    const priority = priorityOf(facts, member);
    return priority === undefined ? [] : [{ member, priority }];
  });
  const [favourite] = [...voters].sort((a, b) => b.priority - a.priority);
  if (favourite === undefined || favourite.priority <= (priorityOf(facts, leader) ?? Infinity)) return [];
  const samples = leader.metrics?.samples('quoin_leader_misplaced');
  const variant =
    samples?.length === 0 ? 'old-leader' : samples?.find(({ value }) => value > 0)?.labels['reason'];
  // The leader has not heard of the voter with the highest priority, has just handed over, or is out of reach.
  if (variant === undefined || CAUSES[variant] === undefined) return [];
  const [cause, remedy] = CAUSES[variant];
  const priorities = voters.map(({ member, priority }) => `${nameOf(member)}: ${priority}`).join(', ');
  return [
    {
      severity: 'warning',
      code: 'leader-misplaced',
      variant,
      subjects: [nameOf(favourite.member)],
      problem: `it has the highest priority, but ${nameOf(leader)} leads, because ${cause.replace('that member', nameOf(favourite.member))}`,
      reason: `Requests may be slower than they could be. The priorities are ${priorities}.`,
      remedy,
      commands: [],
    },
  ];
}
