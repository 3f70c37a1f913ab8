import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hasHadTime } from './choice.ts';
import { seniorOf } from './forks.ts';
import type { Summary } from './summary.ts';

const END = { index: 9, time: 0 };

/** A timeline that follows others, of which the first is its parent. Those in `stale` have been written since. */
function summaryOf(id: string, clusterId: string, followed: string[] = [], stale: string[] = []): Summary {
  const successions = [
    ...followed.map((timeline) => ({ timeline, end: END })),
    ...stale.map((timeline) => ({ timeline, end: { index: 1, time: 0 } })),
  ];
  const parent = followed[0] === undefined ? undefined : { timeline: followed[0] };
  const timeline = { format: 1, id, clusterId, createdAt: 0, parent, follows: {} };
  const last = { ...END, revision: 1, link: '' };
  return { id, timeline, first: last, last, end: END, bases: [], head: undefined, jumps: [], successions };
}

const ROOT = summaryOf('root', 'a');

const followedId = (...all: Summary[]): string | undefined => seniorOf(all, undefined, () => true)?.id;

test("a standby follows the cluster's next timeline, and not a clone", () => {
  assert.equal(followedId(ROOT, summaryOf('clone', 'b', ['root']), summaryOf('next', 'a', ['root'])), 'next');
});

test('a standby does not choose between two clones', () => {
  assert.equal(followedId(ROOT, summaryOf('one', 'b', ['root']), summaryOf('two', 'c', ['root'])), undefined);
});

test('of two timelines that have noted each other, a standby follows the one that was written last', () => {
  const [left, kept] = [summaryOf('left', 'b', ['root'], ['kept']), summaryOf('kept', 'b', ['root', 'left'])];
  assert.equal(followedId(ROOT, left, kept), 'kept');
});

test('a timeline that ended before its first head gets less time to respond than one of release 0.3', () => {
  const later = { ...summaryOf('later', 'b', ['root']), head: { ...END, writer: 'b', lookMs: 10_000 } };
  const released = { ...ROOT, timeline: { ...ROOT.timeline, follows: undefined } };
  assert.equal(hasHadTime(later, ROOT, 14_999), false);
  assert.equal(hasHadTime(later, ROOT, 15_000), true);
  assert.equal(hasHadTime(later, released, 15_000), false);
});
