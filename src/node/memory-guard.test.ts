import assert from 'node:assert/strict';
import { test } from 'node:test';
import { guardOf } from './memory-guard.js';

const MIB = 2 ** 20;

test('the guard collects when half of the room is used, and less often than every check if nothing can be freed', () => {
  let [live, garbage] = [40, 0];
  const collections: number[] = [];
  const collect = (): void => {
    collections.push(live + garbage);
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
