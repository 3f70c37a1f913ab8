import assert from 'node:assert/strict';
import { test } from 'node:test';
import { REGION_BYTES, RecentAnswers } from './recent-answers.ts';

const PAGE = 4096;

test('an answer about a region is believed for a moment, and not after a miss', () => {
  const asked: number[] = [];
  const answers = new RecentAnswers(PAGE, (offset, into) => {
    into.fill(1)[2] = 0;
    return asked.push(offset) > 0;
  });
  const has = (page: number, now: number, bytes = PAGE): boolean =>
    answers.has(REGION_BYTES + page * PAGE, REGION_BYTES + page * PAGE + bytes, now);
  assert.deepEqual([has(0, 0), has(1, 1), has(1, 2, PAGE + 1), has(3, 10)], [false, true, false, true]);
  assert.deepEqual(asked, [REGION_BYTES]);
  assert.deepEqual([has(3, 11), has(3, 12), asked.length], [false, true, 2]);
  answers.noteMiss(12);
  assert.deepEqual([has(3, 13), has(3, 1000), has(3, 1001), asked.length], [false, false, false, 2]);
});
