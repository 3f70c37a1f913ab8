/** The order of writes, syncs and renames, which no kill can show. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { relative } from 'node:path';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { observing } from '../../../../tests/etcd/takeover/file-operations.ts';
import { tempDir } from '../../../../tests/support/harness/temp-dir.ts';
import { FolderStore } from '../backup/folder-store.ts';
import { LmdbEnvironment } from '../lmdb/environment.ts';
import { publish, publishAsync } from './publish.ts';

const skip = process.platform !== 'linux' && 'needs /proc';

async function operationsOf(root: string, work: () => Promise<unknown>): Promise<string[]> {
  const seen: string[] = [];
  await observing(({ kind, path, to }) => seen.push(`${kind} ${relative(root, to ?? path) || '.'}`), work);
  // lmdb's lock file is in shared memory.
  return seen.filter((each) => !each.includes('/dev/shm/'));
}

test('a directory is synced with its files, then renamed, and then its parent is synced', {
  skip,
}, async () => {
  const root = tempDir('publish');
  fs.mkdirSync(`${root}/draft`);
  fs.writeFileSync(`${root}/draft/a`, 'a');
  const seen = await operationsOf(root, async () => publish(`${root}/draft`, `${root}/done`));
  assert.deepEqual(seen, ['sync draft/a', 'sync draft', 'rename done', 'sync .']);
});

test('without blocking, a file is synced, then renamed, and then its parent is synced', {
  skip,
}, async (t) => {
  const root = tempDir('publish');
  fs.writeFileSync(`${root}/draft`, 'a');
  const handle = await fs.promises.open(root);
  await handle.close();
  const seen: string[] = [];
  t.mock.method(Object.getPrototypeOf(handle), 'sync', async function (this: { fd: number }) {
    await nextTurn();
    const path = relative(root, fs.readlinkSync(`/proc/self/fd/${this.fd}`)) || '.';
    seen.push(`sync ${path} beside ${fs.readdirSync(root)}`);
  });
  await publishAsync(`${root}/draft`, `${root}/done`);
  assert.deepEqual(seen, ['sync draft beside draft', 'sync . beside done']);
});

test('opening a database writes its meta pages again, unchanged, and syncs its name', { skip }, async () => {
  const root = tempDir('publish');
  const reopen = async (): Promise<void> => (await LmdbEnvironment.open(`${root}/db`)).close();
  await reopen();
  const before = fs.readFileSync(`${root}/db`);
  assert.deepEqual(await operationsOf(root, reopen), ['write db', 'write db', 'sync .']);
  assert.deepEqual(fs.readFileSync(`${root}/db`), before);
});

test("a backup's folder is synced before anything is built on what a failed writer has left", {
  skip,
}, async (t) => {
  const root = tempDir('publish');
  const content = Buffer.from('x');
  await new FolderStore(root).put('t/old/a', content);
  const handle = await fs.promises.open(root);
  await handle.close();
  let failing = '';
  const synced: string[] = [];
  t.mock.method(Object.getPrototypeOf(handle), 'sync', async function (this: { fd: number }) {
    const path = relative(root, fs.readlinkSync(`/proc/self/fd/${this.fd}`)) || '.';
    if (path === failing) throw Object.assign(new Error('EIO'), { code: 'EIO' });
    synced.push(path);
  });
  const store = new FolderStore(root);
  const syncsOld = async (): Promise<boolean> => {
    await store.put('t/new/a', content);
    return synced.splice(0).includes('t/old');
  };
  assert.deepEqual([await syncsOld(), await syncsOld()], [true, false]);
  failing = 't/old';
  await assert.rejects(store.put('t/old/b', content), /EIO/);
  failing = '';
  assert.ok(await syncsOld());
});
