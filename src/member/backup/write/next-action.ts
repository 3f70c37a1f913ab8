/**
 * What a member does next for its backup, as pure functions of what it observes. A member is in one of three states:
 *
 * - `searching`: it does not know its timeline. It is `watching` once it has found or created that.
 * - `watching`: another member uploads. It takes over if it leads, or if its own entries do not arrive in the archive, for
 *   example because the leader is an etcd member.
 * - `uploading`: it is `watching` again once it loses the leadership or sees the uploads of a member that outranks it.
 *
 * It is `searching` again if timelines are added or deleted, or if another cluster incarnation has written to its own.
 * Two uploaders at once waste requests but do no harm, so the choice needs no lock.
 */
import { UNLISTED_BYTES_MAX } from '../limits.ts';
import type { Timings } from './settings.ts';

/** Members beyond this rank take over at the same time, and all but one then step back. */
const RANKS = 4;

/** A member takes over an idle archive after this many missed heartbeats. */
const HEARTBEATS_MISSED = 2;

/** For this many heartbeats after the timelines have changed, every poll checks for a fork. */
const EAGER_HEARTBEATS = 3;

/** A clone of a member deletes nothing for this many polls, within which its original shows that the timeline is in use. */
const RETENTION_POLLS = 2.5;

interface InAnyState {
  readonly timings: Timings;
  readonly isLeader: boolean;
  /** The number of members with a lower ID. */
  readonly rank: number;
  readonly isHeartbeatDue: boolean;
  /** How long it has waited for another member to act. Infinity if there is no other member. */
  readonly waitedMs: number;
}

export interface WhileSearching extends InAnyState {
  readonly state: 'searching';
  /** True if the last search needed another request to decide, and none has been applied since. */
  readonly isUndecided: boolean;
  /** Set if the last search found no timeline. With `uncertain`, another member may still recognize one. */
  readonly absence: 'certain' | 'uncertain' | undefined;
}

export interface WithTimeline extends InAnyState {
  readonly state: 'watching' | 'uploading';
  readonly isPollDue: boolean;
  readonly sinceAttachedMs: number;
  readonly sinceListingMs: number;
  /** The time since the leader last reported on this timeline. */
  readonly sinceReportMs: number;
  readonly heartbeatsMissed: number;
  readonly isRestorable: boolean;
  /** True if the last listing had entries that the member has not applied. */
  readonly isArchiveAhead: boolean;
  /** True if the head names an entry after the last known segment. */
  readonly isHeadAhead: boolean;
  readonly hasHeadChanged: boolean;
  /** The age of the oldest buffered entry that the archive lacks, or 0. */
  readonly lagMs: number;
  readonly hasUnlistedEntries: boolean;
  readonly bufferedBytes: number;
  readonly isBufferHalfFull: boolean;
  /** True after a failed round, and while the member waits for entries that it lacks. */
  readonly isInDoubt: boolean;
  readonly wantsBase: boolean;
  /** True if the archive has a fork, and a timeline that may still turn out to be this cluster's. */
  readonly hasUnprovenFork: boolean;
}

export type SearchAction = 'search' | 'create timeline';

export type PollAction =
  | 'ask leader'
  | 'search again'
  | 'compare head'
  | 'read head'
  | 'read heartbeat'
  | 'end heartbeat'
  | 'list log'
  | 'list log again'
  | 'read bases'
  | 'check timelines'
  | 'check timelines again'
  | 'check forks'
  | 'take over';

/** The actions of a round in their order, each with its condition. `done` has those that the round has taken so far. */
type Rules<Action extends string, Seen> = readonly (readonly [
  Action,
  (seen: Seen, done: readonly Action[]) => boolean,
])[];

function takeoverDelayMs({ isLeader, rank, timings }: InAnyState): number {
  return isLeader ? 0 : timings.takeoverMs + Math.min(rank, RANKS) * 2 * timings.tickMs;
}

const mustTakeOver = (seen: WithTimeline): boolean =>
  seen.isLeader || seen.lagMs >= takeoverDelayMs(seen) || seen.heartbeatsMissed >= HEARTBEATS_MISSED;

const needsNews = (seen: WithTimeline): boolean =>
  mustTakeOver(seen) || !seen.isRestorable || seen.isBufferHalfFull;

/** A follower that is behind the archive cannot upload anyway. */
const isCatchingUp = ({ isLeader, isArchiveAhead, sinceListingMs, timings }: WithTimeline): boolean =>
  !isLeader && isArchiveAhead && sinceListingMs < timings.pollMs;

const hasListed = (seen: WithTimeline, done: readonly PollAction[]): boolean =>
  done.includes('list log') && !seen.isArchiveAhead;

const mustCheckForks = (seen: WithTimeline, done: readonly PollAction[]): boolean =>
  done.includes('check timelines') &&
  (seen.isHeartbeatDue || seen.sinceAttachedMs <= EAGER_HEARTBEATS * seen.timings.heartbeatMs);

function mustList(seen: WithTimeline): boolean {
  const mayYield = !seen.isLeader && seen.sinceListingMs >= seen.timings.takeoverMs;
  const isBufferLarge = seen.bufferedBytes > UNLISTED_BYTES_MAX || seen.isBufferHalfFull;
  if (seen.hasUnlistedEntries && (seen.isPollDue || mayYield || isBufferLarge)) return true;
  return seen.isHeartbeatDue || seen.isInDoubt || seen.wantsBase;
}

const SEARCHING: Rules<SearchAction, WhileSearching> = [
  ['search', (seen) => !seen.isUndecided || seen.isHeartbeatDue],
  [
    'create timeline',
    (seen) =>
      seen.absence !== undefined &&
      seen.waitedMs >= takeoverDelayMs(seen) + (seen.absence === 'uncertain' ? seen.timings.graceMs : 0),
  ],
];

/** While the leader reports, a member lists nothing. */
const WATCHING: Rules<PollAction, WithTimeline> = [
  ['ask leader', (seen) => !seen.isLeader && (seen.isPollDue || needsNews(seen))],
  ['read heartbeat', (seen) => seen.isHeartbeatDue],
  [
    'check timelines',
    (seen, done) => done.includes('read heartbeat') && seen.sinceReportMs > seen.timings.heartbeatMs,
  ],
  ['check forks', mustCheckForks],
  ['end heartbeat', (_, done) => done.includes('read heartbeat')],
  ['list log', (seen) => needsNews(seen) && !isCatchingUp(seen)],
  ['read bases', (seen, done) => hasListed(seen, done) && (mustTakeOver(seen) || !seen.isRestorable)],
  ['check timelines again', (seen, done) => hasListed(seen, done) && mustTakeOver(seen)],
  ['read head', (_, done) => done.includes('check timelines again')],
  // After a slow request, the listing may be older than what another cluster has written.
  ['list log again', (seen, done) => done.includes('read head') && seen.isHeadAhead],
  ['take over', (seen, done) => done.includes('read head') && !seen.isArchiveAhead],
];

/** It reads what others have written: members of this cluster, to yield to them, and other clusters, to part from them. */
const UPLOADING: Rules<PollAction, WithTimeline> = [
  // The other side of a fork may be a member of this cluster, which shows only once it has uploaded a request.
  ['search again', (seen) => seen.isHeartbeatDue && seen.hasUnprovenFork],
  // A cluster that begins to write to the timeline replaces its head, and reading that is cheaper than a listing.
  ['compare head', (seen) => seen.isPollDue && !mustList(seen)],
  ['list log', (seen, done) => (done.includes('compare head') ? seen.hasHeadChanged : mustList(seen))],
  ['read bases', (seen, done) => hasListed(seen, done) && !seen.isRestorable],
  ['read heartbeat', (seen) => seen.isHeartbeatDue && !seen.isLeader],
  ['check timelines', (seen) => seen.isPollDue],
  ['check forks', mustCheckForks],
];

function firstAfter<Action extends string, Seen>(
  rules: Rules<Action, Seen>,
  seen: Seen,
  done: readonly Action[],
): Action | undefined {
  const last = rules.findIndex(([action]) => action === done.at(-1));
  return rules.find(([, isDue], i) => i > last && isDue(seen, done))?.[0];
}

/** Returns undefined at the end of the round. */
export const nextSearchAction = (seen: WhileSearching, done: readonly SearchAction[]) =>
  firstAfter(SEARCHING, seen, done);

/** Returns undefined at the end of the round. */
export const nextPollAction = (seen: WithTimeline, done: readonly PollAction[]) =>
  firstAfter(seen.state === 'watching' ? WATCHING : UPLOADING, seen, done);

export interface BeforeWrite extends Pick<InAnyState, 'timings' | 'waitedMs'> {
  /** True if the member has applied the entry after the archive's last one, but does not have it in its buffer. */
  readonly lacksNextEntry: boolean;
  readonly isLogEmpty: boolean;
  /** The time since a search confirmed the timeline during this wait. */
  readonly sinceConfirmedMs: number;
}

export type WriteAction = 'upload' | 'begin log' | 'wait' | 'confirm timeline' | 'record gap';

/** Returns what an uploading member does after its poll. */
export function nextWriteAction(seen: BeforeWrite): WriteAction {
  const { graceMs } = seen.timings;
  if (!seen.lacksNextEntry) return 'upload';
  if (seen.isLogEmpty) return 'begin log';
  if (seen.waitedMs < graceMs) return 'wait';
  // The cluster may have moved to another timeline, which this member could not recognize at first.
  return seen.sinceConfirmedMs >= graceMs ? 'confirm timeline' : 'record gap';
}

/** `othersPollMs` is the longest time between two polls of any uploader whose head the member has found. */
export const mayDelete = (sinceAttachedMs: number, othersPollMs: number, { pollMs }: Timings): boolean =>
  sinceAttachedMs >= RETENTION_POLLS * Math.max(pollMs, othersPollMs);
