import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compareBytes, Prng } from '../../stdx/index.js';
import { Selection } from './selection.js';

function sorted(selection: Selection, isDescending: boolean): number[] {
  for (const _ of selection.sort(isDescending, false));
  return Array.from({ length: selection.count }, (_, i) => selection.seqAt(i));
}

test('very many records are sorted by number or value, equal ones in key order', () => {
  const prng = new Prng(3);
  for (const count of [0, 1, 17, 40_000]) {
    for (const isDescending of [false, true]) {
      const sign = isDescending ? -1 : 1;
      const byNumber = new Selection();
      const byValue = new Selection();
      const records = Array.from({ length: count }, (_, i) => {
        return { seq: i * 3, number: prng.below(1000) * 2 ** 20, value: prng.bytes(prng.below(4)) };
      });
      for (const { seq, number, value } of records) {
        byNumber.addNumber(seq, number);
        byValue.addValue(seq, value, 0, value.length);
      }
      const expected = (order: (a: (typeof records)[0], b: (typeof records)[0]) => number): number[] =>
        [...records].sort((a, b) => sign * order(a, b) || a.seq - b.seq).map(({ seq }) => seq);
      assert.deepEqual(
        sorted(byNumber, isDescending),
        expected((a, b) => a.number - b.number),
      );
      assert.deepEqual(
        sorted(byValue, isDescending),
        expected((a, b) => compareBytes(a.value, b.value)),
      );
    }
  }
});
