import assert from 'node:assert/strict';
import { test } from 'node:test';
import { UNLISTED_BYTES_MAX } from '../limits.ts';
import {
  type BeforeWrite,
  mayDelete,
  nextPollAction,
  nextSearchAction,
  nextWriteAction,
  type PollAction,
  type SearchAction,
  type WhileSearching,
  type WithTimeline,
  type WriteAction,
} from './next-action.ts';
import { timingsOf } from './settings.ts';

/** The defaults: a poll after 10 s, a heartbeat after 60 s, a takeover after 3 s, and 10 s of grace. */
const timings = timingsOf({ intervalMs: 1000, baseIntervalMs: 1e7, retentionMs: 0, verifyIntervalMs: 0 });

const FOLLOWER = { timings, isLeader: false, rank: 0, isHeartbeatDue: false, waitedMs: 0 };

/** A member for which nothing is due. */
const CALM: Omit<WithTimeline, 'state'> = {
  ...FOLLOWER,
  ...{ isPollDue: false, sinceAttachedMs: 1e6, sinceListingMs: 0, sinceReportMs: 0, heartbeatsMissed: 0 },
  ...{ isRestorable: true, isArchiveAhead: false, isHeadAhead: false, hasHeadChanged: false, lagMs: 0 },
  ...{ hasUnlistedEntries: false, bufferedBytes: 0, isBufferHalfFull: false },
  ...{ isInDoubt: false, wantsBase: false, hasUnprovenFork: false },
};

/** The situation, what the member observes, the actions of its round, and what it observes after some of them. */
type Row<Seen, Action extends string> = readonly [
  string,
  Partial<Seen>,
  readonly Action[],
  Partial<Record<Action, Partial<Seen>>>?,
];

function testRounds<Seen extends { readonly state: string }, Action extends string>(
  next: (seen: Seen, done: readonly Action[]) => Action | undefined,
  calm: Seen,
  rows: readonly Row<Seen, Action>[],
): void {
  for (const [title, observed, expected, results] of rows) {
    test(`${calm.state}: ${title}`, () => {
      const seen = { ...calm, ...observed };
      const done: Action[] = [];
      for (let action = next(seen, done); action !== undefined; action = next(seen, done)) {
        done.push(action);
        Object.assign(seen, results?.[action]);
      }
      assert.deepEqual(done, expected);
    });
  }
}

const CREATE: SearchAction[] = ['search', 'create timeline'];

testRounds<WhileSearching, SearchAction>(
  nextSearchAction,
  { ...FOLLOWER, state: 'searching', isUndecided: false, absence: undefined },
  [
    ['a timeline is found', {}, ['search']],
    ['an undecided search waits for a request', { isUndecided: true }, []],
    ['it is repeated at a heartbeat', { isUndecided: true, isHeartbeatDue: true }, ['search']],
    ['the leader creates a timeline at once', { isLeader: true }, CREATE, { search: { absence: 'certain' } }],
    ['a follower waits for the leader', { absence: 'certain', waitedMs: 2999 }, ['search']],
    ['a follower stops waiting', { absence: 'certain', waitedMs: 3000 }, CREATE],
    ['a peer may have proof', { isLeader: true, absence: 'uncertain', waitedMs: 9999 }, ['search']],
    ['no peer has shown proof', { isLeader: true, absence: 'uncertain', waitedMs: 10_000 }, CREATE],
    [
      'another member has created one meanwhile',
      { absence: 'certain', waitedMs: 3000 },
      ['search'],
      { search: { absence: undefined } },
    ],
  ],
);

const COMPARE: PollAction[] = ['list log', 'read bases', 'check timelines again', 'read head'];
const TAKE_OVER: PollAction[] = ['ask leader', ...COMPARE, 'take over'];
const AHEAD = { isArchiveAhead: true };

testRounds<WithTimeline, PollAction>(nextPollAction, { ...CALM, state: 'watching' }, [
  ['nothing is due', {}, []],
  ['a poll only asks the leader', { isPollDue: true }, ['ask leader']],
  ['a heartbeat while the leader reports', { isHeartbeatDue: true }, ['read heartbeat', 'end heartbeat']],
  [
    'a heartbeat without reports',
    { isHeartbeatDue: true, sinceReportMs: 60_001 },
    ['read heartbeat', 'check timelines', 'check forks', 'end heartbeat'],
  ],
  ['the leader takes over', { isLeader: true }, [...COMPARE, 'take over']],
  ['the archive lags a little', { lagMs: 2999 }, []],
  ['the archive lags', { lagMs: 3000 }, TAKE_OVER],
  ['a later rank waits longer', { lagMs: 3499, rank: 1 }, []],
  ['all late ranks wait equally long', { lagMs: 5000, rank: 8 }, TAKE_OVER],
  ["the leader's report ends the lag", { lagMs: 3000 }, ['ask leader'], { 'ask leader': { lagMs: 0 } }],
  ['a listing ends the lag', { lagMs: 3000 }, ['ask leader', 'list log'], { 'list log': { lagMs: 0 } }],
  ['one heartbeat is missed', { heartbeatsMissed: 1 }, []],
  ['two heartbeats are missed', { heartbeatsMissed: 2 }, TAKE_OVER],
  ['a base is awaited', { isRestorable: false }, ['ask leader', 'list log', 'read bases']],
  ['the buffer fills', { isBufferHalfFull: true }, ['ask leader', 'list log']],
  ['the archive is ahead of the leader', { isLeader: true }, ['list log'], { 'list log': AHEAD }],
  ['a follower that is behind does not list', { ...AHEAD, lagMs: 3000 }, ['ask leader']],
  [
    'it lists again after a poll',
    { ...AHEAD, lagMs: 3000, sinceListingMs: 10_000 },
    TAKE_OVER,
    { 'list log': { isArchiveAhead: false } },
  ],
  [
    'the head is newer than the listing',
    { isLeader: true, isHeadAhead: true },
    [...COMPARE, 'list log again', 'take over'],
  ],
  [
    'the second listing is ahead',
    { isLeader: true, isHeadAhead: true },
    [...COMPARE, 'list log again'],
    { 'list log again': AHEAD },
  ],
]);

const HEARTBEAT = { isHeartbeatDue: true, isPollDue: true };
const BUSY = { hasUnlistedEntries: true };

testRounds<WithTimeline, PollAction>(nextPollAction, { ...CALM, state: 'uploading', isLeader: true }, [
  ['nothing is read between polls', { ...BUSY, sinceListingMs: 9000 }, []],
  ['a poll of an idle cluster lists no log', { isPollDue: true }, ['compare head', 'check timelines']],
  [
    'another writer has replaced the head',
    { isPollDue: true },
    ['compare head', 'list log', 'check timelines'],
    { 'compare head': { hasHeadChanged: true } },
  ],
  ['a poll of a busy cluster', { ...BUSY, isPollDue: true }, ['list log', 'check timelines']],
  [
    'a poll soon after the timelines have changed',
    { isPollDue: true, sinceAttachedMs: 180_000 },
    ['compare head', 'check timelines', 'check forks'],
  ],
  ['a heartbeat', HEARTBEAT, ['list log', 'check timelines', 'check forks']],
  [
    "a follower's heartbeat",
    { ...HEARTBEAT, isLeader: false },
    ['list log', 'read heartbeat', 'check timelines', 'check forks'],
  ],
  [
    'the other side of a fork may be a member of this cluster',
    { ...HEARTBEAT, hasUnprovenFork: true },
    ['search again', 'list log', 'check timelines', 'check forks'],
  ],
  ['such a fork waits for the heartbeat', { hasUnprovenFork: true }, []],
  ['a follower sees whether it can yield', { ...BUSY, isLeader: false, sinceListingMs: 3000 }, ['list log']],
  ['the buffer is large', { ...BUSY, bufferedBytes: UNLISTED_BYTES_MAX + 1 }, ['list log']],
  ['the buffer is half full', { ...BUSY, isBufferHalfFull: true }, ['list log']],
  ['the last round has failed', { isInDoubt: true }, ['list log']],
  ['a base is due', { wantsBase: true }, ['list log']],
  ['another writer may have a base', { wantsBase: true, isRestorable: false }, ['list log', 'read bases']],
]);

const LACKING = { lacksNextEntry: true };

const WRITES: readonly (readonly [string, Partial<BeforeWrite>, WriteAction])[] = [
  ['the buffer continues the log', { waitedMs: 1e6 }, 'upload'],
  ['the timeline is new', { ...LACKING, isLogEmpty: true }, 'begin log'],
  ['a peer may have the missing entries', { ...LACKING, waitedMs: 9999 }, 'wait'],
  ['no peer has uploaded them', { ...LACKING, waitedMs: 10_000 }, 'confirm timeline'],
  ['the gap is retried', { ...LACKING, waitedMs: 11_000, sinceConfirmedMs: 1000 }, 'record gap'],
  ['the confirmation is old', { ...LACKING, waitedMs: 20_000, sinceConfirmedMs: 10_000 }, 'confirm timeline'],
];

for (const [title, observed, expected] of WRITES) {
  test(`writing: ${title}`, () => {
    const calm = { timings, waitedMs: 0, lacksNextEntry: false, isLogEmpty: false };
    assert.equal(nextWriteAction({ ...calm, sinceConfirmedMs: 1e6, ...observed }), expected);
  });
}

test('nothing is deleted until the slowest uploader has had the time to poll', () => {
  assert.deepEqual([mayDelete(24_999, 0, timings), mayDelete(25_000, 0, timings)], [false, true]);
  assert.deepEqual([mayDelete(49_999, 20_000, timings), mayDelete(50_000, 20_000, timings)], [false, true]);
});
