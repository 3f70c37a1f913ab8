import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Lease, type LeaseParts } from './lease.ts';
import { leaseTime } from './lease-time.ts';

/** A lease of ten seconds that is never renewed, with two clocks that the test sets. */
function leaseWithClocks() {
  const time = { monotonic: 0, wall: 1e12 };
  const clock = {
    now: () => time.monotonic,
    wallTime: () => time.wall,
    setTimer: () => ({ cancel() {} }),
    defer() {},
  };
  const engine = { ports: { clock }, closing: new AbortController().signal };
  const parts = {
    engine,
    fallback: {},
    renewals: { forget() {} },
    alive: new Map(),
  } as unknown as LeaseParts;
  return { time, lease: new Lease(parts, 1n, 10, leaseTime(clock)) };
}

test('a lease counts the time in which the machine slept', () => {
  const { time, lease } = leaseWithClocks();
  time.wall += 5000;
  assert.equal(lease.remainingMs, 4000);
  time.wall += 4000;
  assert.deepEqual([lease.isAlive, lease.signal.aborted], [false, true]);
});

test('a clock that is set back neither extends a lease nor hides a later sleep', () => {
  const { time, lease } = leaseWithClocks();
  time.wall -= 3_600_000;
  time.monotonic += 1000;
  assert.equal(lease.remainingMs, 8000);
  time.wall += 8000;
  assert.equal(lease.isAlive, false);
});
