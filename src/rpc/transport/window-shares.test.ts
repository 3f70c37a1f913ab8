import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../tests/support/fixtures/manual-clock.ts';
import { WindowShares } from './window-shares.ts';

const MIB = 1024 * 1024;

test('a lone connection has a large window, and hundreds fit the memory together', () => {
  const clock = new ManualClock();
  const shares = new WindowShares(clock, () => 36 * MIB);
  const sizers = Array.from({ length: 300 }, () => shares.open());
  const first = sizers[0]!;
  assert.equal(first.initialBytes, 8 * MIB);
  assert.ok(sizers.reduce((sum, { initialBytes }) => sum + initialBytes, 0) < 36 * MIB);
  for (const sizer of sizers) sizer.nextBytes(sizer.initialBytes);
  assert.equal(first.nextBytes(8 * MIB), 65_536);
  clock.advance(2000);
  assert.deepEqual([first.nextBytes(65_536), first.nextBytes(2 * MIB)], [262_144, 8 * MIB]);
  for (const _ of sizers) shares.close();
  assert.equal(shares.open().initialBytes, 8 * MIB);
});

test('the first reads of thousands of connections fit the memory together, and hundreds keep the full window', () => {
  const shares = new WindowShares(new ManualClock(), () => 36 * MIB);
  const windows = Array.from({ length: 2500 }, () => Math.min(shares.open().streamBytesMax, 65_536));
  assert.deepEqual([windows[280], windows.at(-1)], [65_536, 1024]);
  assert.ok(windows.reduce((sum, bytes) => sum + bytes) < 36 * MIB);
});
