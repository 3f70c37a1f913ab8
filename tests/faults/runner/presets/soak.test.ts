import assert from 'node:assert/strict';
import { test } from 'node:test';
import { judge } from './soak.js';

test('a soak fails for a peak above its bound, except during the warm-up', () => {
  const line = (name: string, ...values: number[]) => ({
    name,
    points: values.map((value, minute) => [minute, value] as const),
  });
  const panels = [
    { title: 'Descriptors', bound: 100, lines: [line('m1', 500, 50, 100), line('m2', 50, 101, 50)] },
    { title: 'Updates, ms', lines: [line('p99', 1, 9000, 1)] },
  ];
  assert.deepEqual(judge(panels, 1).problems, ['Descriptors: m2 up to 101 of 100']);
});
