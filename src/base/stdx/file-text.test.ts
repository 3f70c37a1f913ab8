import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fileText } from './file-text.ts';

const TEXT = 'name: größe 🐘\r\n# второй\n';
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');

test('UTF-8 is read with or without a byte order mark, and UTF-16 with one', () => {
  const marked = `\ufeff${TEXT}`;
  for (const bytes of [Buffer.from(TEXT), Buffer.from(marked), utf16(marked), utf16(marked).swap16()])
    assert.equal(fileText(bytes), TEXT.replace('\r', ''), bytes.toString('hex', 0, 6));
  assert.equal(fileText(new Uint8Array(0)), '');
  assert.equal(fileText(Buffer.from('a\rb\r\nc\n')), 'a\nb\nc\n');
});

test('other bytes are not text', () => {
  const others = {
    'a legacy code page': Buffer.from('größe', 'latin1'),
    'UTF-16 without a mark': utf16('name'),
    'UTF-32': utf16('\ufeff\0a\0'),
    'half a code unit': utf16('\ufeffname').subarray(0, -1),
    'half a surrogate pair': utf16('\ufeff\ud83d.'),
  };
  for (const [what, bytes] of Object.entries(others)) assert.equal(fileText(bytes), undefined, what);
});
