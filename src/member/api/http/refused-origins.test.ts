import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../../tests/support/fixtures/manual-clock.ts';
import { logRefusedOrigins } from './refused-origins.ts';

test('a few refused origins are logged each minute, once each and in a bounded length', () => {
  const clock = new ManualClock();
  const origins: string[] = [];
  const note = logRefusedOrigins(clock, { log: (_, __, fields) => origins.push(`${fields?.['origin']}`) });
  for (let i = 0; i < 100; i++) note(`http://${Math.floor(i / 3)}`);
  assert.deepEqual(origins, ['http://0', 'http://1', 'http://2', 'http://3', 'http://4']);
  clock.advance(60_000);
  note('x'.repeat(10_000));
  assert.equal(origins[5]!.length, 300);
});
