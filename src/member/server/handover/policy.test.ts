import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Arrival, type Candidate, decideHandover, type Situation, type StayReason } from './policy.ts';

const MINUTE_MS = 60_000;

function voter(id: number, priority: number, changes: Partial<Candidate> = {}): Candidate {
  const healthy = {
    isConnected: true,
    mayTakeOver: true,
    match: 10,
    obstacle: undefined,
    healthyMs: MINUTE_MS,
    attemptAgesMs: [],
  };
  return { id: BigInt(id), priority, ...healthy, ...changes };
}

const among = (...candidates: Candidate[]) => ({ candidates });
const arrived = (reason: Arrival['reason'], ageMs: number, hasPredecessor = true) => ({
  arrival: { reason, ageMs, hasPredecessor },
});
const tried = (...attemptAgesMs: number[]) => among(voter(2, 2, { attemptAgesMs }));

/** The leader has priority 1, voter 2 is the favourite, and voter 3 is an arbiter with a longer log. */
const USUAL: Situation = {
  motive: 'priority',
  priority: 1,
  candidates: [voter(2, 2), voter(3, 0, { match: 11 })],
  arrival: undefined,
  hasOlderMember: false,
  attempts: 0,
};
const SICK_FAVOURITE = among(voter(2, 2, { obstacle: 'slow-disk' }), voter(3, 0));
const ARBITER = { priority: 0 };
const STARVED = { motive: 'starvation' } as const;

const ROWS: readonly (readonly [string, Partial<Situation>, number | StayReason | undefined])[] = [
  ['a healthy favourite comes to lead', {}, 2],
  ['an equal priority moves nothing', { priority: 2 }, undefined],
  ['nor do priorities that are all 0', { ...ARBITER, ...among(voter(2, 0)) }, undefined],
  ['the highest priority wins', among(voter(2, 2), voter(3, 3, { match: 9 })), 3],
  ['the second stands in for the first', among(voter(2, 2), voter(3, 3, { obstacle: 'starved' })), 2],
  ['a sick favourite waits', SICK_FAVOURITE, 'slow-disk'],
  ['a favourite must stay healthy for a while', among(voter(2, 2, { healthyMs: 9000 })), 'probation'],
  ['an arbiter waits less', { ...ARBITER, ...among(voter(2, 1, { healthyMs: 1500 })) }, 2],
  ['nothing moves beside etcd', { ...ARBITER, hasOlderMember: true }, 'older-member'],
  ['a pause follows the first handover', tried(14_000), 'back-off'],
  ['it is short after the second', tried(MINUTE_MS, 30_000), 2],
  ['it is long after the third', tried(6 * MINUTE_MS, 5 * MINUTE_MS, 4 * MINUTE_MS), 'back-off'],
  ['the sixth handover of an hour is reserved', { attempts: 5 }, 'back-off'],
  ['an arbiter may use it', { ...ARBITER, attempts: 5 }, 2],
  ['nobody gets a seventh', { ...ARBITER, attempts: 6 }, 'back-off'],
  ['move-leader holds without the predecessor', arrived('move-leader', 9 * MINUTE_MS, false), 'move-leader'],
  ['it holds for an arbiter', { ...ARBITER, ...arrived('move-leader', 0) }, 'move-leader'],
  ['it ends after ten minutes', arrived('move-leader', 10 * MINUTE_MS), 2],
  ['a transfer without a reason may be an operator’s', arrived(undefined, 0), 'move-leader'],
  ['unless the predecessor has stopped', arrived(undefined, 0, false), 2],
  ['a transfer for health holds nothing', arrived('stalled-log', 0), 2],
  ['a stop prefers priority to the longer log', { motive: 'stop' }, 2],
  ['it prefers health to priority', { motive: 'stop', ...SICK_FAVOURITE }, 3],
  ['it ignores all pauses', { motive: 'stop', attempts: 6, ...tried(0), ...arrived('move-leader', 0) }, 2],
  [
    'it takes the longer log among equals',
    { motive: 'stop', ...among(voter(2, 1), voter(3, 1, { match: 11 })) },
    3,
  ],
  [
    'and among the sick',
    {
      motive: 'stop',
      ...among(voter(2, 2, { obstacle: 'behind' }), voter(3, 0, { obstacle: 'starved', match: 11 })),
    },
    3,
  ],
  ['it may find nobody', { motive: 'stop', ...among() }, undefined],
  ['a removal ranks as a stop does', { motive: 'removal' }, 2],
  [
    'a stalled log overrides everything',
    { motive: 'stalled-log', priority: 9, ...arrived('move-leader', 0) },
    2,
  ],
  ['damage needs the longest log', { motive: 'damage' }, 3],
  ['a starved favourite gives way to an arbiter', { ...STARVED, priority: 9, ...among(voter(3, 0)) }, 3],
  [
    'starvation respects move-leader',
    { ...STARVED, ...arrived('move-leader', 59_000, false) },
    'move-leader',
  ],
  ['but only for a minute', { ...STARVED, ...arrived('move-leader', MINUTE_MS) }, 2],
  ['it does not undo its own handover at once', { ...STARVED, ...arrived('starvation', 0) }, 'move-leader'],
  ['it undoes one for priority', { ...STARVED, ...arrived('priority', 0) }, 2],
];

for (const [title, changes, expected] of ROWS) {
  test(title, () => {
    const decision = typeof expected === 'number' ? { to: BigInt(expected) } : { stays: expected };
    assert.deepEqual(decideHandover({ ...USUAL, ...changes }), decision);
  });
}
