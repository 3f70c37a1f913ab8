import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Prng } from '../../../base/stdx/index.ts';
import { utcTime } from './utc-time.ts';

test('a moment is written as JavaScript writes it', () => {
  const prng = new Prng(1);
  const moments = Array.from({ length: 5000 }, () => Math.floor(prng.float() * Date.UTC(2500, 0)));
  const edges = [0, Date.UTC(2000, 1, 29), Date.UTC(2100, 1, 28, 23, 59, 59, 999), Date.UTC(2400, 11, 31)];
  for (const ms of [...edges, ...moments]) assert.equal(utcTime(ms), new Date(ms).toISOString());
});
