// @ts-nocheck: the stand-ins have only the fields that the code reads.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Intention } from './intention.ts';

test('a size counts once it has held for ten election timeouts', () => {
  let [now, size] = [0, 3];
  const candidates = new Map(['a', 'b', 'c'].map((name) => [name, [name]]));
  const intention = new Intention({ candidates, size: () => size, electionMs: 100 }, { now: () => now });
  const at = (ms, stated) => {
    [now, size] = [ms, stated];
    return `${intention.wanted.size}${intention.isSteady ? '' : '?'}`;
  };
  const seen = [
    at(0, 3),
    at(1000, 3),
    at(1100, 1),
    at(2000, 1),
    at(2050, 3),
    at(2200, 1),
    at(3100, 1),
    at(3200, 1),
  ];
  assert.equal(seen.join(' '), '3? 3 3? 3? 3? 3? 3? 1');
});

test('a list that was read before another size became steady is not confirmed', () => {
  let [now, size] = [0, 2];
  const candidates = new Map(['a', 'b', 'c'].map((name) => [name, [name]]));
  const intention = new Intention({ candidates, size: () => size, electionMs: 100 }, { now: () => now });
  size = 3;
  const early = intention.wanted;
  now = 1000;
  assert.deepEqual([early.size, intention.isSteady, intention.confirms(early)], [2, true, false]);
  assert.ok(intention.confirms(intention.wanted));
});

test('a list that an invalid file has interrupted never counts', () => {
  const listOf = (names) => new Map([...names].map((name) => [name, [name]]));
  const candidates = listOf('abc');
  let [now, stated] = [0, candidates];
  const intention = new Intention({ candidates, reload: () => stated, electionMs: 100 }, { now: () => now });
  const sizes = [listOf('ab'), undefined, undefined, undefined].map((list) => {
    [now, stated] = [now + 600, list];
    return intention.wanted.size;
  });
  assert.deepEqual(sizes, [3, 3, 3, 3]);
});
