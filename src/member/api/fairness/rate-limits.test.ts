import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../../tests/support/fixtures/manual-clock.ts';
import { encodeUtf8 } from '../../../base/stdx/index.ts';
import { RateLimiter } from './rate-limits.ts';

function setUp(users: Record<string, number>, prefixes: Record<string, number> = {}) {
  const clock = new ManualClock();
  const limiter = new RateLimiter(clock, {
    users: new Map(Object.entries(users)),
    prefixes: Object.entries(prefixes).map(([prefix, rate]) => [encodeUtf8(prefix), rate]),
  });
  const waits = (count: number, user: string | undefined, key = 'k', rangeEnd = '') =>
    Array.from({ length: count }, () =>
      limiter.admit(user, [{ key: encodeUtf8(key), rangeEnd: encodeUtf8(rangeEnd) }]),
    );
  return { clock, waits };
}

test('a limit allows a burst, then delays, then refuses without counting', () => {
  const { clock, waits } = setUp({ ann: 2 });
  assert.deepEqual(waits(6, 'ann'), [0, 0, 500, 1000, undefined, undefined]);
  clock.advance(1500);
  assert.deepEqual(waits(2, 'ann'), [0, 500]);
});

test('the star gives each other user a limit of its own, and a rate of 0 exempts one', () => {
  const { waits } = setUp({ '*': 1, root: 0 });
  const all = ['ann', 'bob', 'root', undefined].map((user) => waits(2, user));
  assert.deepEqual(all, [
    [0, 1000],
    [0, 1000],
    [0, 0],
    [0, 0],
  ]);
});

test('a prefix limits the keys below it and the ranges that reach into it', () => {
  const { waits } = setUp({}, { '/a/': 1 });
  assert.deepEqual(
    [waits(1, undefined, '/a/x'), waits(1, 'ann', '/', '0'), waits(1, undefined, '/a/')],
    [[0], [1000], [undefined]],
  );
  assert.deepEqual(
    [waits(1, undefined, '/a'), waits(1, undefined, '/', '/a/'), waits(1, undefined, '/a0', '\0')],
    [[0], [0], [0]],
  );
});
