import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../tests/support/fixtures/manual-clock.ts';
import { setAlignedTimer } from './clock.ts';

test('aligned timers fire together, and one that is set just before a multiple waits for the next', () => {
  const clock = new ManualClock();
  const times: number[] = [];
  for (const ms of [100, 600, 299]) {
    clock.advance(ms);
    setAlignedTimer(clock, 1000, () => times.push(clock.now()));
  }
  clock.advance(5000);
  assert.deepEqual(times, [1000, 1000, 2000]);
});
