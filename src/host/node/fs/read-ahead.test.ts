import assert from 'node:assert/strict';
import { closeSync, openSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { tempDir } from '../../../../tests/support/harness/index.ts';
import { Prng } from '../../../base/stdx/index.ts';
import { ReadAhead } from './read-ahead.ts';

test("all kinds of reads return the file's content", () => {
  const path = join(tempDir('read-ahead'), 'file');
  const prng = new Prng(1);
  const content = prng.bytes(1_000_003);
  writeFileSync(path, content);
  const descriptor = openSync(path, 'r');
  try {
    const ahead = new ReadAhead(() => descriptor, path);
    const kept: [Uint8Array, number][] = [];
    for (let offset = 0, i = 0; i < 3000; i++) {
      // As pages are read: the first one, then all that belong to it, then the next; now and then another place.
      if (prng.chance(0.1)) offset = prng.below(content.length);
      const length = Math.min(prng.pick([0, 100, 4096, 8192, 300_000]), content.length - offset);
      const bytes = ahead.read(offset, length, content.length);
      assert.deepEqual(bytes, content.subarray(offset, offset + length), `${length} bytes at ${offset}`);
      if (i % 100 === 0) kept.push([bytes, offset]);
      if (prng.chance(0.5)) offset = (offset + length) % content.length;
    }
    for (const [bytes, offset] of kept)
      assert.deepEqual(bytes, content.subarray(offset, offset + bytes.length), 'it stays as it was');
    assert.throws(() => ahead.read(content.length - 1, 2, content.length), /shrank/);
  } finally {
    closeSync(descriptor);
  }
});
