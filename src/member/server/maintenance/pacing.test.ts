import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Clock } from '../../../base/platform/index.ts';
import { BACKGROUND_RECOVERY_MS, BACKGROUND_REST_MS_MAX, BACKGROUND_SHARE_MIN } from '../limits.ts';
import { Pacing } from './pacing.ts';

function setUp(usualMs: number | undefined) {
  const time = { ms: 0 };
  const pacing = new Pacing({ now: () => time.ms } as Clock);
  const pace = pacing.newPace();
  let index = 0;
  const writes = (count: number, ms: number, isBesideWork: boolean): void => {
    for (let i = 0; i < count; i++) {
      pacing.noteAppended(++index);
      if (isBesideWork) pace(0);
      time.ms += ms;
      pacing.noteApplied(index);
    }
  };
  if (usualMs !== undefined) writes(20, usualMs, false);
  return { time, pacing, pace, writes };
}

const CASES: [title: string, usualMs: number | undefined, besideMs: number, restMs: number][] = [
  ['writes that are as fast as usual', 2, 2, 0],
  ['writes within the margin', 2, 8, 0],
  ['a slow disk that is no slower than usual', 40, 60, 0],
  ['writes that take five times as long', 4, 20, 40],
  ['slow writes whose usual latency is unknown', undefined, 20, 40],
];
for (const [title, usualMs, besideMs, restMs] of CASES) {
  test(`beside ${title}, 10 ms of work cost a rest of ${restMs} ms`, () => {
    const { pace, writes } = setUp(usualMs);
    writes(100, besideMs, true);
    assert.equal(pace(10), restMs);
  });
}

test('one delay halves the share, and it recovers', () => {
  const { time, pacing, writes } = setUp(2);
  writes(1, 50, true);
  assert.equal(pacing.share, 0.5);
  writes(50, 50, true);
  assert.equal(pacing.share, BACKGROUND_SHARE_MIN);
  time.ms += BACKGROUND_RECOVERY_MS;
  assert.equal(pacing.share, 1);
});

test('a slow write without background work is neither its fault nor the usual latency', () => {
  const { pacing, writes } = setUp(2);
  writes(1, 3000, false);
  assert.equal(pacing.share, 1);
  writes(1, 30, true);
  assert.equal(pacing.share, 0.5);
});

test('a write that waits for a quorum does not slow the snapshot that would restore it', () => {
  const { time, pacing, pace } = setUp(2);
  pacing.noteAppended(100);
  for (let i = 0; i < 100; i++, time.ms += 100) assert.equal(pace(100), 0);
});

test('short rests are carried over, and long ones are cut', () => {
  const { pacing, pace } = setUp(2);
  pacing.noteDelay();
  assert.deepEqual([pace(0.5), pace(0.25), pace(0.25), pace(0.5)], [0, 0, 1, 0]);
  assert.equal(pace(60_000), BACKGROUND_REST_MS_MAX);
});
