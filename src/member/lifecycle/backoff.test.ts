import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Backoff } from './backoff.ts';

test('the pause doubles up to its limit, and is forgotten after a quiet time', () => {
  let now = 0;
  const backoff = new Backoff({ now: () => now }, 1000, 5000);
  const pauses = [];
  for (let i = 0; i < 5; i++) {
    pauses.push(backoff.pauseMs);
    backoff.note();
  }
  assert.deepEqual(pauses, [0, 1000, 2000, 4000, 5000]);
  now = 4999;
  assert.equal(backoff.isDue, false);
  now = 5000;
  assert.equal(backoff.isDue, true);
  now = 600_000;
  assert.deepEqual([backoff.count, backoff.pauseMs], [0, 0]);
});
