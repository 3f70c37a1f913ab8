import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeLossless, encodeLossless } from './lossless-text.ts';
import { decodeUtf8 } from './utf8.ts';

test('a long text is decoded in runs, wherever their ends fall', () => {
  for (let shift = 0; shift < 5; shift++) {
    const text = 'a'.repeat(shift) + 'é😀€\u{10ffff}'.repeat(3000);
    assert.equal(decodeUtf8(Buffer.from(text)), text);
    const bytes = Buffer.concat([Buffer.from(text), Buffer.alloc(5000, 0xff), Buffer.from(text)]);
    assert.ok(bytes.equals(encodeLossless(decodeLossless(bytes))));
  }
});
