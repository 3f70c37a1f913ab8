import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Prng } from '../../../base/stdx/index.ts';
import { SendOrder } from './send-order.ts';

test('the order is that of a set', () => {
  const prng = new Prng(1);
  const items = Array.from({ length: 5 }, () => ({ place: undefined }));
  const order = new SendOrder<(typeof items)[number]>();
  const set = new Set<unknown>();
  for (let i = 0; i < 2000; i++) {
    const item = prng.pick(items);
    const operation = prng.chance(0.5) ? 'add' : 'delete';
    order[operation](item);
    set[operation](item);
    assert.equal(order.first, [...set][0], `step ${i}`);
  }
});
