/** `quoinutl export` of a member whose log ends with entries that it does not know to be committed. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { Rpcs } from '../../../src/clients/client/index.ts';
import { ClusterProcess, eventually, tempDir } from '../../support/harness/index.ts';
import { bytes, clientOf, fails, metricOf, succeeds } from '../backup/support.ts';

/** Returns the words that export a killed leader, whose last entry no follower has received. The revision of a file without keys is 0. */
async function exportAfter(t: TestContext, request: (rpc: Rpcs) => Promise<unknown>) {
  const cluster = await ClusterProcess.launch('quoin', { size: 3, flags: ['--election-timeout=10000'] });
  t.after(() => cluster.stop());
  const leader = await cluster.leader();
  const client = clientOf([leader]);
  t.after(() => client.close());
  await client.rpc.kv.range({ key: bytes('connected') });
  // The cluster version is the last entry of a start, and must not be taken for the request.
  await eventually(async () => {
    assert.doesNotMatch(await (await fetch(`${leader.clientUrl}/version`)).text(), /not_decided/);
  });
  const followers = await cluster.followers();
  const durable = async () => (await metricOf(leader, 'etcd_disk_wal_fsync_duration_seconds_count'))!;
  const before = await durable();
  for (const follower of followers) follower.pause();
  request(client.rpc).catch(() => {});
  await eventually(async () => assert.ok((await metricOf(leader, 'etcd_server_proposals_pending'))! > 0));
  await eventually(async () => assert.ok((await durable()) > before));
  await leader.kill9();
  const file = join(tempDir('export'), 'exported.db');
  const revision = async (): Promise<number> =>
    JSON.parse(await succeeds('quoinutl', ['snapshot', 'status', file, '-w', 'json'])).revision;
  return { words: ['export', file, `--data-dir=${leader.dataDir}`], file, revision };
}

test('an export fails until the user keeps or drops a write at the end of the log', async (t) => {
  const { words, file, revision } = await exportAfter(t, ({ kv }) => kv.put({ key: bytes('last') }));
  await fails(/ends with 1 write that may have been acknowledged.*--newest-log=false/s, 'quoinutl', words);
  assert.ok(!existsSync(file));
  await succeeds('quoinutl', [...words, '--newest-log=false']);
  assert.equal(await revision(), 0);
  await succeeds('quoinutl', [...words, '--newest-log']);
  assert.equal(await revision(), 2);
});

test('an entry that changes no data needs no choice', async (t) => {
  const { words, revision } = await exportAfter(t, ({ maintenance }) =>
    maintenance.alarm({ action: 2, alarm: 1 }),
  );
  await succeeds('quoinutl', words);
  assert.equal(await revision(), 0);
});
