/** Decides whether a leader hands over, and to whom (docs/decisions/0018-leader-priorities.md). It keeps no state. */
import type { NodeId } from '../../../raft/index.ts';
import {
  ARBITER_PROBATION_MS,
  ATTEMPT_PAUSES_MS,
  ATTEMPTS_MAX,
  CHOSEN_MS,
  CHOSEN_STARVED_MS,
  PROBATION_MS,
} from './limits.ts';

/** Notices carry positions in this list and the next, so new items go at the end. */
export const HANDOVER_REASONS = [
  'move-leader',
  'stop',
  'damage',
  'removal',
  'stalled-log',
  'starvation',
  'priority',
] as const;
export type HandoverReason = (typeof HANDOVER_REASONS)[number];

/** What only a follower knows about itself. */
export const HEALTH_STATES = ['healthy', 'starting', 'stopping', 'behind', 'starved', 'low-memory'] as const;
export type Health = (typeof HEALTH_STATES)[number];

/** Why a leader stays although a voter has a higher priority. The first four apply to a healthy voter. */
export const STAY_REASONS = [
  'move-leader',
  'older-member',
  'back-off',
  'probation',
  'unreachable',
  'few-peers',
  'slow-disk',
  'starting',
  'stopping',
  'behind',
  'starved',
  'low-memory',
] as const;
export type StayReason = (typeof STAY_REASONS)[number];

/** Why a voter would be a bad leader. */
export type Obstacle = Exclude<Health, 'healthy'> | 'unreachable' | 'few-peers' | 'slow-disk';

/** Another voter, as the leader sees it. */
export interface Candidate {
  readonly id: NodeId;
  readonly priority: number;
  /** The end of its log. */
  readonly match: number;
  readonly isConnected: boolean;
  /** False while it cannot keep up, as with a stalled database. Unlike `obstacle`, this is also known if priorities are equal. */
  readonly mayTakeOver: boolean;
  readonly obstacle: Obstacle | undefined;
  /** How long it has had no obstacle. */
  readonly healthyMs: number;
  /** The ages of the last hour's handovers to it for priority, oldest first. */
  readonly attemptAgesMs: readonly number[];
}

/** The transfer by which the leader got its leadership. */
export interface Arrival {
  /** Undefined if the predecessor gave none: it runs etcd, or all priorities are equal. */
  readonly reason: HandoverReason | undefined;
  readonly ageMs: number;
  /** True if the predecessor has been connected ever since. */
  readonly hasPredecessor: boolean;
}

/** What makes a leader look for a successor. */
export type Motive = Exclude<HandoverReason, 'move-leader'>;

export interface Situation {
  readonly motive: Motive;
  /** The leader's own. */
  readonly priority: number;
  readonly candidates: readonly Candidate[];
  readonly arrival: Arrival | undefined;
  /** True while a running member would lose the writes that it forwards during a handover. */
  readonly hasOlderMember: boolean;
  /** The cluster's handovers for priority in the last hour. */
  readonly attempts: number;
}

/** `stays` is undefined if there is nobody to hand over to. */
export type Decision =
  | { readonly to: NodeId; readonly stays?: undefined }
  | { readonly to?: undefined; readonly stays: StayReason | undefined };

export function decideHandover(situation: Situation): Decision {
  const { motive, candidates, arrival } = situation;
  if (motive === 'priority') return decideByPriority(situation);
  if (motive === 'starvation' && isChosen(motive, arrival)) return { stays: 'move-leader' };
  // A damaged leader sends no more entries, so its successor must be able to win with the log that it has.
  const [best] = [...candidates].sort(
    (a, b) =>
      Number(b.isConnected) - Number(a.isConnected) ||
      (motive === 'damage' ? b.match - a.match : 0) ||
      Number(b.mayTakeOver) - Number(a.mayTakeOver) ||
      compareCandidates(a, b),
  );
  return best === undefined ? { stays: undefined } : { to: best.id };
}

/** Health comes first. Priority counts only among the healthy, and then the longer log. */
function compareCandidates(a: Candidate, b: Candidate): number {
  const rank = ({ obstacle, priority }: Candidate): number => (obstacle === undefined ? priority : -1);
  return rank(b) - rank(a) || b.match - a.match;
}

/**
 * True while the leader stays because an operator may have chosen it. Without a reason, a predecessor that still runs is
 * the sign of that. Starvation also respects the other transfers for health, so that it does not undo them at once.
 */
export function isChosen(motive: 'priority' | 'starvation', arrival: Arrival | undefined): boolean {
  if (arrival === undefined) return false;
  const { reason, ageMs, hasPredecessor } = arrival;
  if (ageMs >= (motive === 'priority' ? CHOSEN_MS : CHOSEN_STARVED_MS)) return false;
  if (reason === 'move-leader') return true;
  return hasPredecessor && (motive === 'priority' ? reason === undefined : reason !== 'priority');
}

function decideByPriority(situation: Situation): Decision {
  const preferred = situation.candidates
    .filter(({ priority }) => priority > situation.priority)
    .sort((a, b) => b.priority - a.priority || compareCandidates(a, b));
  const delays = preferred.map((candidate) => delayOf(candidate, situation));
  const ready = preferred[delays.indexOf(undefined)];
  return ready === undefined ? { stays: delays[0] } : { to: ready.id };
}

function delayOf(candidate: Candidate, situation: Situation): StayReason | undefined {
  const { obstacle, healthyMs, attemptAgesMs } = candidate;
  const isArbiter = situation.priority === 0;
  if (isChosen('priority', situation.arrival)) return 'move-leader';
  if (obstacle !== undefined) return obstacle;
  if (situation.hasOlderMember) return 'older-member';
  if (situation.attempts >= (isArbiter ? ATTEMPTS_MAX : ATTEMPTS_MAX - 1)) return 'back-off';
  const pauseMs = ATTEMPT_PAUSES_MS[Math.min(attemptAgesMs.length, ATTEMPT_PAUSES_MS.length) - 1];
  if (pauseMs !== undefined && attemptAgesMs.at(-1)! < pauseMs) return 'back-off';
  return healthyMs < (isArbiter ? ARBITER_PROBATION_MS : PROBATION_MS) ? 'probation' : undefined;
}
