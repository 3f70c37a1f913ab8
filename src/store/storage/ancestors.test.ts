import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DiskError } from '../../base/platform/index.ts';
import { syncAncestors } from './ancestors.ts';
import { MemoryDisk } from './memory-disk.ts';

test('directories above that cannot be synced are passed over, but a failing disk is not', async () => {
  const syncedWith = async (code: 'ENOTSUP' | 'EROFS' | 'EIO'): Promise<string[]> => {
    const synced: string[] = [];
    const disk = new MemoryDisk();
    disk.syncDir = async (dir) => {
      if (dir === '/image') throw new DiskError(code, 'sync-dir', dir, 'refused');
      synced.push(dir);
    };
    await syncAncestors(disk, '/image/var/data');
    return synced;
  };
  for (const code of ['ENOTSUP', 'EROFS'] as const)
    assert.deepEqual(await syncedWith(code), ['/image/var', '/']);
  await assert.rejects(syncedWith('EIO'), { code: 'EIO' });
});
