import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../../tests/support/fixtures/manual-clock.ts';
import { RECORDS_PER_STEP, RECORDS_SLICE_MS } from '../limits.ts';
import { workForSlice } from './time-slice.ts';

test('quick work is done at once, slow work in slices, and none after it is complete', () => {
  const clock = new ManualClock();
  let records = 0;
  const step = (count: number): boolean => {
    records += count;
    return true;
  };
  assert.equal(workForSlice(clock, 3200, step), true);
  assert.equal(records, 3200);
  records = 0;
  const slow = (count: number): boolean => {
    clock.advance(RECORDS_SLICE_MS / 2);
    return step(count);
  };
  assert.equal(workForSlice(clock, 3200, slow), true);
  assert.equal(records, 2 * RECORDS_PER_STEP);
  let left = 3;
  assert.equal(
    workForSlice(clock, 3200, () => --left > 0),
    false,
  );
  assert.equal(left, 0);
});
