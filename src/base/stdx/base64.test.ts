import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeBase64 } from './base64.ts';
import { Prng } from './prng.ts';

test('equals the system library in both directions', () => {
  const prng = new Prng(1);
  for (let i = 0; i < 500; i++) {
    const bytes = prng.bytes(prng.below(50));
    const text = Buffer.from(bytes).toString('base64');
    assert.equal(bytes.toBase64(), text);
    assert.deepEqual(decodeBase64(text), bytes);
  }
});

test('invalid base64 is rejected', () => {
  for (const text of ['A', 'AA', 'AAA', 'A===', '====', 'AA=A', 'AAA*', 'AAAé', 'AA==AAAA', '-_-_']) {
    assert.equal(decodeBase64(text), undefined, text);
  }
  assert.deepEqual(decodeBase64('QU\r\nJD\n'), Uint8Array.from([65, 66, 67]));
  assert.deepEqual(decodeBase64(''), new Uint8Array(0));
});
