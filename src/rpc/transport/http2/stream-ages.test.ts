import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StreamAges } from './stream-ages.ts';

test('streams grow old together with those that were opened before the next look at the clock', () => {
  let now = 0;
  const ages = new StreamAges({ now: () => now }, 20);
  const open = (from: number, to: number): void => {
    for (let id = from; id <= to; id += 2) ages.opened(id);
  };
  now = 100;
  open(1, 301);
  assert.equal(ages.isOld(1, 301), false, 'all have come just now');
  now = 150;
  assert.equal(ages.isOld(1, 301), true);
  assert.equal(ages.isOld(301, 301), false, 'it came after the last look');
  now = 175;
  assert.equal(ages.isOld(301, 301), true);
  open(303, 401);
  assert.equal(ages.isOld(401, 401), false);
});
