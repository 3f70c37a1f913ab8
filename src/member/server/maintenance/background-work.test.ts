import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BackgroundWork } from './background-work.ts';
import type { Pace } from './pacing.ts';

/** Sets up a clock that jumps to the next event. */
function setUp(pace: Pace) {
  const now = { ms: 0, rests: [] as number[] };
  const due: (() => void)[] = [];
  const clock = {
    now: () => now.ms,
    wallTime: () => 0,
    defer: (fn: () => void) => void due.push(fn),
    setTimer: (ms: number, fn: () => void) => {
      now.rests.push(ms);
      now.ms += ms;
      due.push(fn);
      return { cancel: () => {} };
    },
  };
  const work = new BackgroundWork(clock, pace);
  /** Runs slices whose output is sent at the end of the event-loop iteration, which doubles their duration. */
  const slices = (count: number, ms: number): void => {
    for (let i = 0; i < count; i++) {
      work.run(() => {
        now.ms += ms / 2;
        due.push(() => {
          now.ms += ms / 2;
        });
      });
      while (due.length > 0) due.shift()!();
    }
  };
  return { now, slices, work };
}

test('a task that need not rest runs its slices back to back', () => {
  const { now, slices } = setUp(() => 0);
  slices(100, 2);
  assert.deepEqual([now.rests, now.ms], [[], 200]);
});

test('the time of a slice includes that of its output, and is counted once', () => {
  const { now, slices } = setUp((workedMs) => 3 * workedMs);
  slices(101, 2);
  assert.deepEqual(now.rests, Array(100).fill(6));
});

test('urgent slices do not rest', () => {
  const { now, work } = setUp(() => 5);
  work.run(() => {}, true);
  assert.deepEqual(now.rests, []);
});
