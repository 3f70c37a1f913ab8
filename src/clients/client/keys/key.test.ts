import assert from 'node:assert/strict';
import { test } from 'node:test';
import { prefixEnd } from './key.ts';

test('the end of a prefix leaves the prefix alone, a Buffer too', () => {
  for (const prefix of [Uint8Array.of(97, 47), Buffer.from('a/'), Buffer.from('a/ÿ').subarray(0, 2)]) {
    assert.deepEqual([...prefixEnd(prefix)], [97, 48]);
    assert.deepEqual([...prefix], [97, 47]);
  }
});
