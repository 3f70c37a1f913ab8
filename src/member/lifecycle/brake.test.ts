import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Brake } from './brake.js';

test('the pause doubles up to its limit, and is forgotten after a quiet time', () => {
  let now = 0;
  const brake = new Brake({ now: () => now }, 1000, 5000);
  const pauses = [];
  for (let i = 0; i < 5; i++) {
    pauses.push(brake.pauseMs);
    brake.note();
  }
  assert.deepEqual(pauses, [0, 1000, 2000, 4000, 5000]);
  now = 4999;
  assert.equal(brake.isDue, false);
  now = 5000;
  assert.equal(brake.isDue, true);
  now = 600_000;
  assert.deepEqual([brake.count, brake.pauseMs], [0, 0]);
});
