import assert from 'node:assert/strict';
import { test } from 'node:test';
import { judge } from './soak.ts';
import { judgeSlopes, READING_MS } from './soak-slopes.ts';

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

test('a soak fails for a slow leak, but not for growth that ends', () => {
  const rest = { heap: 0, buffers: 0, descriptors: 0, threads: 0, mappings: 0, files: 0, disk: 0 };
  const after = (minutes: number, mebibytesAt: (hour: number) => number) =>
    judgeSlopes(
      Array.from({ length: (minutes * 60_000) / READING_MS }, (_, i) => ({
        ...rest,
        malloc: mebibytesAt((i * READING_MS) / 3_600_000) * 2 ** 20,
      })),
    );
  assert.deepEqual(after(16, (hour) => 6 * hour).problems, ['malloc: grows by at least 6.0 MiB an hour']);
  assert.deepEqual(after(120, (hour) => 50 * Math.min(hour, 1)).problems, []);
  assert.match(after(1, (hour) => hour).report[0], /not judged/);
});
