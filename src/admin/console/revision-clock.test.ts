import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RevisionClock } from './revision-clock.ts';

test('a revision has a time only if the console was observing when it was written', () => {
  const clock = new RevisionClock();
  clock.note(10, 100_000);
  clock.note(12, 105_000);
  clock.note(0, 110_000);
  clock.note(20, 200_000);
  clock.note(21, 201_000);
  assert.deepEqual(
    [10, 11, 13, 21, 22].map((at) => clock.timeOf(at, 201_500)),
    [0, 105_000, 0, 201_000, 201_500],
  );
  assert.equal(clock.knownSinceMs, 200_000);
  // The cluster is restored from a backup.
  clock.note(11, 300_000);
  assert.equal(clock.timeOf(11, 300_000), 0);
});
