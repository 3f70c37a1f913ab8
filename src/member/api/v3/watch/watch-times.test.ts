import assert from 'node:assert/strict';
import { test } from 'node:test';
import { WatchTimes } from './watch-times.ts';

test('a burst of responses is timed as a whole, and each has an even share', async () => {
  let now = 0;
  const times = new WatchTimes({ now: () => now });
  times.begin();
  times.noteEvents(3);
  times.begin();
  times.noteEvents(1);
  times.begin();
  times.noteControl();
  now = 30;
  await Promise.resolve();
  assert.deepEqual([times.eventsSeconds.count, times.eventsSeconds.sum], [2, 0.02]);
  assert.deepEqual([times.perEventSeconds.count, times.perEventSeconds.sum], [2, 0.01]);
  assert.deepEqual([times.controlSeconds.count, times.controlSeconds.sum], [1, 0.01]);
  times.begin();
  times.noteProgress();
  now = 35;
  await Promise.resolve();
  assert.deepEqual([times.progressSeconds.count, times.progressSeconds.sum], [1, 0.005]);
  assert.equal(times.eventsSeconds.count, 2);
});
