import assert from 'node:assert/strict';
import { test } from 'node:test';
import { putUint32BE, putUint32LE, readUint32BE, readUint32LE } from './fixed-width.ts';
import { Prng } from './prng.ts';

test('reads and writes the same as a DataView', () => {
  const prng = new Prng(1);
  const bytes = new Uint8Array(9);
  const view = new DataView(bytes.buffer);
  for (const value of [
    0,
    1,
    2 ** 31 - 1,
    2 ** 31,
    2 ** 32 - 1,
    ...Array.from({ length: 100 }, () => prng.uint32()),
  ]) {
    const at = prng.below(6);
    assert.equal(putUint32LE(bytes, at, value), at + 4);
    assert.equal(view.getUint32(at, true), value);
    assert.equal(readUint32LE(bytes, at), value);
    assert.equal(putUint32BE(bytes, at, value), at + 4);
    assert.equal(view.getUint32(at), value);
    assert.equal(readUint32BE(bytes, at), value);
  }
});
