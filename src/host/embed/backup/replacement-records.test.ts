import assert from 'node:assert/strict';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { replacementsOf, withdrawReplacement } from '../../../member/backup/index.ts';
import { backupKeysOf, newClusterFile, recordKeysOf } from '../../cluster-file/index.ts';
import { FolderStore } from '../../node/backup/folder-store.ts';
import { withKeys } from '../../node/backup/open-archive.ts';
import { leaveRecords, lookForRecords, publishRecord } from './replacement-records.ts';

test('only the key of its own secret makes a record or a withdrawal count for a cluster', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'records-'));
  const places = { endpoints: [], peerUrls: [] };
  const former = newClusterFile(places);
  const file = { ...newClusterFile({ ...places, oldBackupKeys: backupKeysOf(former) }), token: former.token };
  const store = new FolderStore(join(folder.path, 'archive'));
  const archive = withKeys(store, backupKeysOf(file));
  const replace = async (old: typeof file, token: string): Promise<void> => {
    await leaveRecords(archive, folder.path, old, { token, peerUrls: ['https://new:2380'] });
    await publishRecord(archive, folder.path);
  };
  const withdrawn = async () => (await lookForRecords(archive, file)).map((each) => each.isWithdrawn).sort();

  await replace(former, 'forged');
  await replace({ ...file, token: 'other' }, 'of another cluster');
  assert.deepEqual(await withdrawn(), []);
  await replace(file, 'drill');
  const own = withKeys(store, recordKeysOf(file));
  const [record] = await replacementsOf(own, file.token);
  for (const keys of [[], recordKeysOf(former)]) {
    await withdrawReplacement(withKeys(store, keys), record!);
    assert.deepEqual(await withdrawn(), [false]);
  }
  await withdrawReplacement(own, record!);
  await replace(file, 'drill');
  assert.deepEqual(await withdrawn(), [true]);
  await replace(file, 'disaster');
  assert.deepEqual(await withdrawn(), [false, true]);

  // This file is from before that restore, and from the first step of the rotation.
  await replace({ ...former, nextSecret: file.secret }, 'second disaster');
  for (const old of [former, file])
    assert.equal((await lookForRecords(archive, { ...old, token: 'disaster' })).length, 1);
  assert.equal((await lookForRecords(archive, { ...file, token: 'second disaster' })).length, 0);
});
