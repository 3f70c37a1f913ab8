import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseMemoryLimit } from './memory-limit.ts';

test('a memory limit is in bytes, or has a decimal or a binary unit', () => {
  const texts = ['', '0', '268435456', '512MiB', '512Mi', '512M', '1.5GiB', '2 GB'];
  const sizes = [undefined, undefined, 2 ** 28, 2 ** 29, 2 ** 29, 512e6, 1.5 * 2 ** 30, 2e9];
  assert.deepEqual(texts.map(parseMemoryLimit), sizes);
});

test('what is no size, or too small to be meant, is refused', () => {
  for (const text of ['512', '-1GiB', 'lots', '50%', '1GiBs', '99999999TiB'])
    assert.throws(() => parseMemoryLimit(text), /invalid value .* for --memory-limit/, text);
});
