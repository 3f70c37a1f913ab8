import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bytesText, durationText, goDuration } from './log-text.ts';

test('times read as Go prints them', () => {
  const expected: [number, string][] = [
    [0, '0s'],
    [0.512, '512µs'],
    [16.532, '16.532ms'],
    [16.532_49, '16.532ms'],
    [0.0004, '0s'],
    [100, '100ms'],
    [1000, '1s'],
    [1500, '1.5s'],
    [60_000, '1m0s'],
    [90_250, '1m30.25s'],
    [7_200_000, '2h0m0s'],
    [-5, '-5ms'],
  ];
  for (const [ms, text] of expected) assert.equal(durationText(ms), text);
});

test('a duration outside the log keeps its nanoseconds', () => {
  const texts = [0, 0.00025, 0.24632, 13.79923, 62_500, 3_600_000.000001].map(goDuration);
  assert.deepEqual(texts, ['0s', '250ns', '246.32µs', '13.79923ms', '1m2.5s', '1h0m0.000000001s']);
});

test("sizes are rounded as in etcd's log", () => {
  const expected: [number, string][] = [
    [0, '0 B'],
    [999, '999 B'],
    [4096, '4.1 kB'],
    [24576, '25 kB'],
    [21037056, '21 MB'],
    [2147483648, '2.1 GB'],
    [9_990_000_000, '10 GB'],
  ];
  for (const [bytes, text] of expected) assert.equal(bytesText(bytes), text);
});
