import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mergeSorted } from './merge-sort.ts';
import { Prng } from './prng.ts';

test('numbers are sorted in slices, however much of them is in order before', () => {
  const prng = new Prng(5);
  for (const count of [0, 1, 2047, 2048, 2049, 50_000]) {
    for (const disorder of [0, 0.0001, 0.1, 1]) {
      const numbers = Uint32Array.from({ length: count }, (_, i) =>
        prng.chance(disorder) ? prng.below(count) : i,
      );
      const expected = numbers.slice().sort();
      let compared = 0;
      const work = mergeSorted(numbers, (a, b) => {
        compared++;
        return a - b;
      });
      let step = work.next();
      let comparedMax = compared;
      for (; step.done !== true; step = work.next()) {
        comparedMax = Math.max(comparedMax, compared);
        compared = 0;
      }
      assert.deepEqual(step.value, expected, `${count} numbers`);
      assert.ok(comparedMax < 2048 * 12, `${comparedMax} comparisons in a slice`);
    }
  }
});
