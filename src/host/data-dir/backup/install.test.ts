import assert from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { tempDir } from '../../../../tests/support/harness/temp-dir.ts';
import { EMPTY_BYTES } from '../../../base/stdx/index.ts';
import type { FirstStart } from '../../../member/lifecycle/index.ts';
import type { DataDir } from '../../../store/storage/index.ts';
import { openDatabase } from '../database.ts';
import { installState } from './install.ts';

test('an installation that is repeated raises the revision only once', async () => {
  const [replica, memberDir] = [join(tempDir('replica'), 'db'), join(tempDir('data'), 'member')];
  const folders = {
    memberDir,
    walDir: join(memberDir, 'wal'),
    backendPath: join(memberDir, 'snap', 'db'),
  } as DataDir;
  const origin = { timeline: 'old', index: 1, revision: 1, newRevision: 1000 };
  const founder = { id: 1n, name: 'a', peerUrls: ['http://a:2380'], clientUrls: [], isLearner: false };
  const start: FirstStart = { metadata: { clusterId: 2n, memberId: 1n }, founders: [founder], remotes: [] };
  await (await openDatabase(replica)).close();
  // Without its folder, the first attempt ends just before the database moves.
  await assert.rejects(installState(folders, replica, origin, start), /ENOENT/);
  mkdirSync(folders.walDir, { recursive: true });
  mkdirSync(join(memberDir, 'snap'));
  await installState(folders, replica, origin, start);
  const backend = await openDatabase(folders.backendPath);
  let records = 0;
  backend.scan('key', EMPTY_BYTES, undefined, () => ++records > 0);
  await backend.close();
  assert.equal(records, 1);
});
