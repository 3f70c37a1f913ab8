import assert from 'node:assert/strict';
import { test } from 'node:test';
import { copyBytes } from './bytes.js';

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
