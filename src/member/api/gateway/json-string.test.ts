import assert from 'node:assert/strict';
import { test } from 'node:test';
import { plainEnd } from './json-string.ts';

test('a long string ends at its first special byte, at any position in a word', () => {
  for (let byte = 0; byte < 256; byte++) {
    const isSpecial = byte < 0x20 || byte >= 0x80 || '"\\'.includes(String.fromCharCode(byte));
    for (const at of [3, 66, 67, 68, 69, 100, 101, 102, 103, 148, 149]) {
      const bytes = new Uint8Array(161).fill(0x61).subarray(1);
      bytes[at] = byte;
      assert.equal(plainEnd(bytes, 2, 150), isSpecial ? at : 150, `byte ${byte} at ${at}`);
    }
  }
});
