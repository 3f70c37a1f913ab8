import assert from 'node:assert/strict';
import { test } from 'node:test';
import { crc32c } from '../../base/stdx/index.ts';
import { addAsEtcd } from './permission-order.ts';

/** The number of distinct keys, and the checksum of the orders that `sort.Sort` of Go 1.26 gave for the same sequence. */
const RECORDED = [
  [1, 2396260525],
  [2, 1999125693],
  [3, 1875593263],
  [5, 2049860373],
  [8, 598223454],
  [20, 3572575463],
  [60, 2607164168],
] as const;

test('equal keys end up in the order that Go gives them, in 300 roles that grow to 60 permissions', () => {
  for (const [keyCount, checksum] of RECORDED) {
    const orders: number[] = [];
    let random = 1;
    for (let role = 0; role < 300; role++) {
      let items: { key: number; id: number }[] = [];
      for (let id = 0; id < 60; id++) {
        random = (random * 48271) % 2147483647;
        items = addAsEtcd(items, { key: random % keyCount, id }, (a, b) => a.key - b.key);
        orders.push(...items.map((item) => item.id));
      }
    }
    assert.equal(crc32c(Uint8Array.from(orders)), checksum, `${keyCount} distinct keys`);
  }
});
