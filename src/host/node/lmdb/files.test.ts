import assert from 'node:assert/strict';
import {
  mkdtempSync,
  readdirSync,
  readlinkSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { LmdbBackend } from './backend.ts';
import { holdLargeFile, removeLmdbFiles } from './files.ts';

let dir = '';
before(() => {
  dir = mkdtempSync(join(tmpdir(), 'quoin-lmdb-files-'));
});
after(() => rmSync(dir, { recursive: true }));

function holesOf(path: string): number {
  const { size, blocks } = statSync(path);
  return Math.max(0, size - blocks * 512);
}

test('the lock file that lmdb maps has no holes, also where an older one had', async (t) => {
  const path = join(dir, 'holes');
  await (await LmdbBackend.open(path)).close();
  const lock = `${path}-lock`;
  const { size } = statSync(lock);
  truncateSync(lock, 0);
  truncateSync(lock, size);
  if (holesOf(lock) === 0) return t.skip('this file system has no holes');
  const backend = await LmdbBackend.open(path);
  assert.equal(holesOf(lock), 0);
  assert.equal(statSync(lock).size, size, 'lmdb wants a larger file than it was given');
  await backend.close();
});

test('a database whose creation failed on a full disk is created again', async () => {
  for (const bytes of [0, 4096]) {
    const path = join(dir, `begun-${bytes}`);
    writeFileSync(path, new Uint8Array(bytes));
    const backend = await LmdbBackend.open(path);
    await backend.commit((tx) => tx.put('key', Uint8Array.of(1), Uint8Array.of(2)));
    assert.deepEqual([...backend.get('key', Uint8Array.of(1))!], [2]);
    await backend.close();
  }
});

/** Descriptors of this process on the file, whether it has a name still or not. */
function descriptorsOn(path: string): number {
  return readdirSync('/proc/self/fd').filter((fd) => {
    try {
      return readlinkSync(`/proc/self/fd/${fd}`).startsWith(path);
    } catch {
      return false;
    }
  }).length;
}

const NO_PROC = process.platform === 'linux' ? false : 'only Linux shows its descriptors as files';

test('a large file stays open until its last user has finished', { skip: NO_PROC }, async () => {
  const path = join(dir, 'large');
  writeFileSync(path, '');
  holdLargeFile(path)();
  truncateSync(path, 20 << 20);
  const release = holdLargeFile(path);
  removeLmdbFiles(path);
  assert.ok(descriptorsOn(path) >= 1);
  release();
  while (descriptorsOn(path) > 0) await new Promise((resolve) => setTimeout(resolve, 5));
});
