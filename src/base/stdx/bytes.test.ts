import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compareSlices, copyBytes } from './bytes.ts';

test('a copy of any length changes its bytes and no others', () => {
  const source = Uint8Array.from({ length: 100 }, (_, i) => i + 1);
  for (let length = 0; length <= source.length; length++) {
    const start = Math.min(3, source.length - length);
    const expected = new Uint8Array(120);
    expected.set(source.slice(start, start + length), 5);
    const copy = new Uint8Array(120);
    copyBytes(copy, 5, source, start, start + length);
    assert.deepEqual(copy, expected, `${length} bytes`);
  }
});

test('long slices are ordered by their first difference, wherever it lies', () => {
  const a = new Uint8Array(700).fill(7).subarray(1);
  for (let at = 0; at < 601; at++) {
    const b = new Uint8Array(700).fill(7).subarray(2);
    b[5 + at] = 8;
    b.fill(0, 6 + at);
    assert.ok(
      compareSlices(a, 2, 603, b, 5, 606) < 0 && compareSlices(b, 5, 606, a, 2, 603) > 0,
      `byte ${at}`,
    );
  }
  assert.equal(compareSlices(a, 0, 601, a, 3, 604), 0);
  assert.ok(compareSlices(a, 0, 601, a, 3, 605) < 0);
});
