import assert from 'node:assert/strict';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { withdrawReplacement } from '../../../member/backup/index.ts';
import { backupKeysOf, newClusterFile, recordKeysOf } from '../../cluster-file/index.ts';
import { FolderStore } from '../../node/backup/folder-store.ts';
import { withKeys } from '../../node/backup/open-archive.ts';
import { leaveRecords, lookForRecords, publishRecord, replacementsFor } from './replacement-records.ts';

test('a record counts only with the key of a present secret, and a withdrawal outlasts a rotation', async () => {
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
  const [record] = await replacementsFor(store, file);
  for (const keys of [[], recordKeysOf(newClusterFile(places))]) {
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

  // A host that has not begun the rotation withdraws the record of a drill with the prepared file.
  const before = { ...former, token: 'rotating' };
  const during = { ...before, nextSecret: file.secret };
  await replace(during, 'drill');
  await withdrawReplacement(
    withKeys(store, recordKeysOf(before)),
    (await replacementsFor(store, before))[0]!,
  );
  for (const step of [before, during, { ...file, token: 'rotating' }])
    assert.deepEqual(
      (await lookForRecords(archive, step)).map((each) => each.isWithdrawn),
      [true],
    );
});
