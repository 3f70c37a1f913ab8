import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { tempDir } from '../../../../tests/support/harness/index.ts';
import { LmdbBackend } from './backend.ts';
import { FREE_TREE_AT, LAST_PAGE_AT, MAIN_TREE_AT, PAGE_BYTES_AT, TRANSACTION_AT } from './layout.ts';
import { treeAt } from './trees.ts';

const pageOf = (file: Buffer): number => file.readUInt32LE(PAGE_BYTES_AT);
const newest = (file: Buffer): number =>
  file.readBigUInt64LE(pageOf(file) + TRANSACTION_AT) > file.readBigUInt64LE(TRANSACTION_AT)
    ? pageOf(file)
    : 0;
const endOfRoot = (file: Buffer, at: number): number =>
  (treeAt(file, newest(file) + at).root + 1) * pageOf(file) - 4;

for (const [name, placeIn] of Object.entries({
  'the last page of the newer meta page': (file: Buffer) => newest(file) + LAST_PAGE_AT + 4,
  'the transaction of the older meta page': (file: Buffer) =>
    pageOf(file) - newest(file) + TRANSACTION_AT + 2,
  'the free list': (file: Buffer) => endOfRoot(file, FREE_TREE_AT),
  'the main tree': (file: Buffer) => endOfRoot(file, MAIN_TREE_AT),
})) {
  test(`nothing is written after damage to ${name}`, async (t) => {
    const backend = await LmdbBackend.open(join(tempDir('lmdb'), 'db'));
    t.after(() => backend.close());
    const commit = (): Promise<void> =>
      backend.commit((tx) => tx.put('key', Uint8Array.of(1), Uint8Array.of(2)));
    for (let i = 0; i < 3; i++) await commit();
    const file = readFileSync(backend.path);
    file[placeIn(file)]! ^= 1;
    writeFileSync(backend.path, file, { flag: 'r+' });
    assert.throws(() => backend.snapshot().close(), /has changed since it was written/);
    await assert.rejects(commit(), /has changed since it was written/);
    assert.ok(readFileSync(backend.path).equals(file));
  });
}
