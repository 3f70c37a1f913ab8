import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compareInspection } from '../../../../tests/support/fixtures/api/inspection-model.ts';
import { REVISION_TIME_PRECISION } from './limits.ts';
import { RevisionTimes } from './revision-times.ts';

test('every method equals a naive model that sees only readable keys', () => compareInspection(1, 80));

test('the time of a revision is unknown before the first sample, and stays close when the table is thinned', () => {
  const times = new RevisionTimes();
  const seconds = 100_000;
  for (let second = 0; second <= seconds; second++) times.note(50 + 10 * second, 1e6 + 1000 * second);
  assert.deepEqual([times.timeOf(50, 7), times.timeOf(1e9, 7)], [0, 7]);
  for (let second = 1; second <= seconds; second += 97) {
    const errorMs = times.timeOf(45 + 10 * second, 0) - (1e6 + 1000 * second);
    assert.ok(
      errorMs >= 0 && errorMs <= (1000 * (seconds - second)) / REVISION_TIME_PRECISION + 1000,
      `${second}: ${errorMs}`,
    );
  }
});
