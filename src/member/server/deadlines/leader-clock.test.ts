import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LeaderClock } from './leader-clock.ts';

/** Notes a timestamp every 100 ms until `endMs`, and returns by how much the estimate for `aheadMs` later is early. */
function earlyBy(
  leaderAt: (ms: number) => number,
  delayAt: (ms: number) => number,
  endMs: number,
  aheadMs: number,
) {
  const clock = new LeaderClock(1);
  for (let ms = 0; ms <= endMs; ms += 100) clock.note(leaderAt(ms - delayAt(ms)), ms);
  return leaderAt(endMs + aheadMs) - clock.timeAt(endMs + aheadMs);
}

test('the estimate is never late for a leader whose clock is a thousandth slower', () => {
  const earlyMs = earlyBy(
    (ms) => 1e9 + ms * 0.999,
    () => 0.1,
    5000,
    7000,
  );
  assert.ok(earlyMs > 0 && earlyMs < 0.2, `${earlyMs}`);
});

test('timestamps that were read late cost nothing, even at the start of a period', () => {
  const earlyMs = earlyBy(
    (ms) => ms,
    (ms) => (ms >= 4500 ? 80 : 20),
    5000,
    50,
  );
  assert.ok(earlyMs >= 20 && earlyMs < 21, `${earlyMs}`);
});

test('the time that a suspended leader has lost counts within two periods', () => {
  assert.ok(
    earlyBy(
      (ms) => (ms > 2950 ? ms - 500 : ms),
      () => 0,
      4000,
      50,
    ) >= 0,
  );
});

test('a write without a deadline keeps none', () => {
  const clock = new LeaderClock(1);
  clock.note(5, 7);
  assert.equal(clock.timeAt(Number.POSITIVE_INFINITY), Number.POSITIVE_INFINITY);
});
