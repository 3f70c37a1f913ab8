import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Absence, decideOnReturn, decideOnShortage, type Shortage, type Voter } from './decisions.ts';

type Peer = Voter['limitBytes'] | Partial<Voter>;
const DOWN = undefined;

/** The member's own limit is 100, and the other voters are numbered from 0. */
const SHORTAGES: readonly (readonly [string, readonly Peer[], Partial<Shortage>, string])[] = [
  ['a sole member', [], {}, 'alarm'],
  ['one of two', [1000], { stage: 'unsure' }, 'alarm'],
  ['equal members', [100, 100], { stage: 'unsure' }, 'alarm'],
  ['two large members', [150, 150], {}, 'withdraw'],
  ['one that is not quite large', [149, 1000], {}, 'alarm'],
  ['two etcd members', ['etcd', 'etcd'], {}, 'withdraw'],
  ['a voter without a limit', ['etcd', 'unreported'], { stage: 'unsure' }, 'alarm'],
  ['three large of four', [150, 150, 150], {}, 'withdraw'],
  ['two large of four', [150, 150, 100], {}, 'alarm'],
  ['three large of five', [150, 150, 150, 100], {}, 'withdraw'],
  ['three large of five, beside one that has withdrawn', [150, 150, 150, DOWN], {}, 'withdraw'],
  ['a large one that is down', [150, DOWN], {}, 'alarm'],
  ['a large one that is catching up', [150, { limitBytes: 150, isServing: false }], {}, 'alarm'],
  ['one that may be about to connect', [150, DOWN], { stage: 'unsure' }, 'wait'],
  ['one that cannot be waited for', [150, DOWN], { stage: 'unsure', isAboveCeiling: true }, 'alarm'],
  ['one that would make no difference', [100, DOWN], { stage: 'unsure' }, 'alarm'],
  [
    'large ones that do not reach each other',
    [0, 1].map(() => ({ limitBytes: 150, hears: [] })),
    {},
    'alarm',
  ],
  ['large ones that do', ['1', '0'].map((id) => ({ limitBytes: 150, hears: [id] })), {}, 'withdraw'],
  ['a learner beside one large voter', [150], { isVoter: false }, 'withdraw'],
  ['a learner among equals', [100, 100, 150], { isVoter: false }, 'alarm'],
  ['a start', [150, 150], { stage: 'starting' }, 'wait'],
  ['a start with far too much data', [150, 150], { stage: 'starting', isAboveCeiling: true }, 'withdraw'],
  ['the same among equals', [100, 100], { stage: 'starting', isAboveCeiling: true }, 'alarm'],
  ['a return', [150, DOWN], { stage: 'returning' }, 'wait'],
  ['a return to far too much data', [150, DOWN], { stage: 'returning', isAboveCeiling: true }, 'withdraw'],
];

test('a member withdraws only if the large voters are a majority by themselves', () => {
  for (const [name, peers, changes, expected] of SHORTAGES) {
    const otherVoters = peers.map((peer, i): Voter => {
      const voter = { id: `${i}`, isServing: peer !== DOWN, limitBytes: undefined };
      return { ...voter, ...(typeof peer === 'object' ? peer : { limitBytes: peer }) };
    });
    const usual = { stage: 'sure', limitBytes: 100, isAboveCeiling: false, isVoter: true } as const;
    assert.equal(decideOnShortage({ ...usual, otherVoters, ...changes }), expected, name);
  }
});

const ABSENCES: readonly (readonly [string, Partial<Absence>, string | undefined])[] = [
  ['nothing has changed', {}, undefined],
  ['more memory', { limitBytes: 150, ceilingBytes: 180 }, 'fits'],
  ['more memory, and still more data', { limitBytes: 150, ceilingBytes: 180, clusterBytes: 200 }, undefined],
  ['a small clean-up', { clusterBytes: 90 }, undefined],
  ['a clean-up', { clusterBytes: 89 }, 'fits'],
  ['a clean-up, but its own files do not fit', { clusterBytes: 10, canLoadOwnData: false }, undefined],
  ['no quorum', { isNeeded: true, clusterBytes: 130 }, 'needed'],
  ['no quorum, and far too much data', { isNeeded: true, clusterBytes: 131 }, undefined],
];

test('a member returns if the data fits, or if it is needed and can bear the data', () => {
  const usual = {
    limitBytes: 100,
    ceilingBytes: 130,
    canLoadOwnData: true,
    clusterBytes: 101,
    isNeeded: false,
  };
  for (const [name, changes, expected] of ABSENCES)
    assert.equal(decideOnReturn({ ...usual, ...changes }), expected, name);
});
