import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Prng } from '../../base/stdx/index.ts';
import { ItemSet } from './item-set.ts';

const ascending = (a: number, b: number): number => a - b;

function sorted(items: Iterable<number>): number[] {
  return [...items].sort(ascending);
}

test('it behaves like a Set at any size, and a copy does not change', () => {
  for (const seed of [1, 2]) {
    const prng = new Prng(seed);
    const set = new ItemSet();
    const model = new Set<number>();
    // Numbers that lie close together, and some far beyond.
    const pick = (): number => (prng.chance(0.9) ? prng.below(200_000) : prng.uint32());
    const change = (toAdd: number): void => {
      const item = pick();
      assert.equal(set.has(item), model.has(item));
      if (!prng.chance(toAdd)) {
        set.delete(item);
        model.delete(item);
      } else if (!model.has(item)) {
        set.add(item);
        model.add(item);
      }
      assert.equal(set.size, model.size);
    };
    for (const toAdd of [0.95, 0.2]) {
      for (let i = 0; i < 90_000; i++) change(toAdd);
      assert.deepEqual(sorted(set), sorted(model));
      const expected = sorted(model);
      const copy = set.copy();
      let step = copy.next();
      for (; step.done !== true; step = copy.next()) for (let i = 0; i < 100; i++) change(0.5);
      assert.deepEqual(sorted(step.value), expected);
    }
    for (const item of model) set.delete(item);
    assert.deepEqual([set.size, ...set], [0]);
    set.add(5);
    assert.deepEqual([...set], [5]);
  }
});

test('a million numbers are copied in slices', () => {
  const set = new ItemSet();
  for (let i = 0; i < 1_000_000; i++) set.add(i);
  const copy = set.copy();
  let slices = 1;
  let step = copy.next();
  for (; step.done !== true; step = copy.next()) slices++;
  assert.ok(slices >= 30, `${slices} slices`);
  assert.equal(step.value.length, 1_000_000);
});
