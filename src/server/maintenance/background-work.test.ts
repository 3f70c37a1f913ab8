import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BACKGROUND_REST_FACTOR, BACKGROUND_REST_MS_MAX } from '../limits.js';
import { BackgroundWork } from './background-work.js';

/** Sets up a clock that jumps to the next event. */
function setUp() {
  const now = { ms: 0, pending: 0, rests: [] as number[] };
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
  const work = new BackgroundWork(clock, () => now.pending);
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

test('without waiting clients, slices run back to back', () => {
  const { now, slices } = setUp();
  slices(100, 2);
  assert.deepEqual(now.rests, []);
  assert.equal(now.ms, 200);
});

test('while clients wait, it pauses in proportion to its work', () => {
  const { now, slices } = setUp();
  now.pending = 1;
  slices(101, 2);
  assert.deepEqual(now.rests, Array(100).fill(2 * BACKGROUND_REST_FACTOR));
});

test('short slices run together before a pause', () => {
  const { now, slices } = setUp();
  now.pending = 1;
  slices(41, 0.125);
  assert.deepEqual(now.rests, Array(10).fill(BACKGROUND_REST_FACTOR / 2));
});

test('a long slice does not stall the work', () => {
  const { now, slices } = setUp();
  now.pending = 1;
  slices(2, 1000);
  assert.deepEqual(now.rests, [BACKGROUND_REST_MS_MAX]);
});

test('an urgent slice does not wait for the rest that is due', () => {
  const { now, slices, work } = setUp();
  now.pending = 1;
  slices(1, 2);
  work.run(() => {}, true);
  assert.deepEqual(now.rests, []);
});
