import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { tempDir } from '../../../tests/support/harness/index.ts';
import { EntrySpool } from './entry-spool.ts';

const pieceOf = (i: number) => [{ key: `k${i}\udc80`, value: 'v'.repeat(100 * i), lease: 'a1' }];

function useTemporary(t: TestContext, folder: string): void {
  const before = tmpdir();
  process.env['TMPDIR'] = folder;
  t.after(() => (process.env['TMPDIR'] = before));
}

test('pieces beyond the memory come back from a file without a name', (t) => {
  const folder = tempDir('spool');
  useTemporary(t, folder);
  using spool = new EntrySpool(300);
  for (let i = 0; i < 6; i++) spool.add(pieceOf(i));
  for (const i of [5, 0, 3, 3, 1, 4, 2]) assert.deepEqual(spool.entriesOf(i), pieceOf(i));
  assert.deepEqual(readdirSync(folder), []);
});

test('only a large file needs the temporary directory, and the error names it', (t) => {
  useTemporary(t, join(tempDir('spool'), 'missing'));
  using spool = new EntrySpool(300);
  spool.add(pieceOf(1));
  assert.throws(() => spool.add(pieceOf(3)), /needs space for its keys in .*missing/);
});
