import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compareBytes, Prng } from '../../../base/stdx/index.ts';
import { BestRecords } from './best-records.ts';
import { Selection } from './selection.ts';

function sorted(selection: Selection | BestRecords, length = selection.count): number[] {
  for (const _ of selection.sort());
  return Array.from({ length }, (_, i) => selection.seqAt(i));
}

test('very many records are sorted by number or value, equal ones in key order', () => {
  const prng = new Prng(3);
  for (const count of [0, 1, 17, 40_000]) {
    for (const isDescending of [false, true]) {
      const sign = isDescending ? -1 : 1;
      const byNumber = new Selection(isDescending, false);
      const byValue = new Selection(isDescending, false);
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
        sorted(byNumber),
        expected((a, b) => a.number - b.number),
      );
      assert.deepEqual(
        sorted(byValue),
        expected((a, b) => compareBytes(a.value, b.value)),
      );
    }
  }
});

test('with a limit, the records that are kept are the first of the whole order', () => {
  const prng = new Prng(4);
  for (let round = 0; round < 300; round++) {
    const [count, limit] = [prng.below(200), prng.between(1, 40)];
    const [isDescending, target] = [prng.chance(0.5), prng.pick(['key', 'number', 'value'])];
    const whole = new Selection(isDescending, target === 'key');
    const best = new BestRecords(limit, isDescending, target === 'key');
    for (let seq = 0; seq < count; seq++) {
      const value = Uint8Array.of(9, prng.below(3), prng.below(3));
      const end = prng.between(1, 3);
      for (const each of [whole, best]) {
        if (target === 'value') each.addValue(seq, value, 1, end);
        else each.addNumber(seq, value[1]!);
      }
    }
    assert.deepEqual(sorted(best, Math.min(limit, count)), sorted(whole).slice(0, limit), `round ${round}`);
    assert.equal(best.count, count);
  }
});
