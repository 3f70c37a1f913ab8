import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Slab } from './slab.ts';

test('pieces keep their bytes while others are written, whatever their size', () => {
  const slab = new Slab({ first: 16, others: 64, pieceMax: 32 });
  const sizes = [5, 9, 30, 31, 100, 1, 32, 0, 7];
  const pieces = sizes.map((size, i) => {
    const out = slab.begin(size + 3);
    for (let at = 0; at < size; at++) out.byte(i + 1);
    return slab.finish();
  });
  for (const [i, piece] of pieces.entries()) {
    assert.deepEqual([...piece], Array(sizes[i]!).fill(i + 1));
  }
  assert.equal(pieces[1]!.buffer, pieces[5]!.buffer, 'small ones share memory');
  slab.begin(1).raw(Uint8Array.of(1, 2));
  assert.throws(() => slab.finish(), /fits its reserved length/);
});
