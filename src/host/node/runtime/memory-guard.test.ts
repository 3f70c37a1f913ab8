import assert from 'node:assert/strict';
import { test } from 'node:test';
import { guardOf } from './memory-guard.ts';

const MIB = 2 ** 20;

test('the guard collects when half of the room is used, and less often than every check if nothing can be freed', () => {
  let [live, garbage] = [40, 0];
  const collections: number[] = [];
  const collect = (isThorough = false): void => {
    if (!isThorough) collections.push(live + garbage);
    garbage = 0;
  };
  const check = guardOf({ usedBytes: () => (live + garbage) * MIB, collect }, 300 * MIB);
  for (let i = 0; i < 250; i++) {
    garbage++;
    assert.ok(check() > 0);
  }
  assert.deepEqual(collections.splice(0), [140, 140]);
  [live, garbage] = [250, 0];
  for (let i = 0; i < 18; i++, live++) check();
  assert.deepEqual(collections, [250, 256, 262]);
});

test('the guard collects thoroughly if much stays in use, and again only after more growth', () => {
  let [live, emptyPages] = [40, 0];
  const thorough: number[] = [];
  const collect = (isThorough = false): void => {
    if (!isThorough) return;
    thorough.push(live);
    emptyPages = 0;
  };
  const check = guardOf({ usedBytes: () => (live + emptyPages) * MIB, collect }, 300 * MIB);
  for (emptyPages = 100; live < 240; live++) check();
  assert.ok(thorough[0]! < 140 && thorough.length <= 3, thorough.join());
});
