import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { tempDir } from '../../../../tests/support/harness/index.ts';
import { FileSpool } from './file-spool.ts';

test('written bytes can be read at any offset, and no file remains', async () => {
  const dir = tempDir('spool');
  const path = join(dir, 'file');
  const spool = await FileSpool.open(path);
  assert.equal(existsSync(path), false);
  for (const chunk of [[1, 2, 3], [], [4, 5]]) await spool.write(Uint8Array.from(chunk));
  assert.equal(spool.sizeBytes, 5);
  assert.deepEqual(spool.read(1, 3), Uint8Array.of(2, 3, 4));
  assert.throws(() => spool.read(4, 2), /shrank/);
  const writing = spool.write(new Uint8Array(100_000));
  await spool.discard();
  await writing;
  assert.throws(() => spool.read(0, 1));
  await assert.rejects(FileSpool.open(join(dir, 'none', 'file')), /ENOENT/);
});
