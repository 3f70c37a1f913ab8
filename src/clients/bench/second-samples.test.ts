import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SecondSamples } from './second-samples.ts';

test('each second has a row, empty ones too', () => {
  const samples = new SecondSamples(100, 7_000_000);
  samples.record(100, 2);
  samples.record(1099, 4);
  samples.record(3100, 1.5);
  assert.deepEqual(samples.format().split('\n').slice(3), [
    '7000,2ms,3ms,4ms,2',
    '7001,0s,0s,0s,0',
    '7002,0s,0s,0s,0',
    '7003,1.5ms,1.5ms,1.5ms,1',
    '',
  ]);
  assert.equal(new SecondSamples(0, 0).format().split('\n').length, 4);
});
