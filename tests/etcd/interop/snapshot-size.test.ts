/** Each etcd release restores Quoin's snapshot and goes on writing, and its own snapshot of the same data is hardly smaller. */
import assert from 'node:assert/strict';
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { Prng } from '../../../src/base/stdx/index.ts';
import { ALL_KEYS, bytes, clientOf, restoreFlagsOf, succeeds } from '../../features/backup/support.ts';
import { MemberProcess, runCommand, tempDir } from '../../support/harness/index.ts';
import { installedReleases } from '../aged/releases.ts';

const DATA_BYTES = 3_000_000;
/** The releases take turns. A leaf for each record would waste a quarter or more with these. */
const VALUE_SIZES = [[6000], [4200], [0, 300, 2100, 3000, 4200, 4200, 9000]];

const releases = installedReleases();

for (const [turn, release] of releases.entries()) {
  const { version, server } = release;
  // Some releases are installed as a server alone.
  const { tool } = [release, ...releases].find((each) => existsSync(each.tool)) ?? release;
  const sizes = VALUE_SIZES[turn % VALUE_SIZES.length]!;
  test(`etcd ${version} restores a snapshot with values of ${sizes.join(', ')} bytes`, async (t) => {
    const members = [
      await MemberProcess.prepare('etcd', { path: server }),
      await MemberProcess.prepare('quoin'),
      await MemberProcess.prepare('etcd', { path: server }),
    ] as const;
    const [etcd, quoin, restored] = members;
    const clients = members.map((member) => clientOf([member]));
    t.after(async () => {
      for (const client of clients) client.close();
      await Promise.all(members.map((member) => member.kill9()));
    });
    const save = async ({ endpoint }: MemberProcess): Promise<string> => {
      const file = join(tempDir('saved'), 'snapshot.db');
      await succeeds('quoinctl', [`--endpoints=${endpoint}`, 'snapshot', 'save', file]);
      return file;
    };
    await Promise.all([etcd.start(), quoin.start()]);
    const prng = new Prng(1);
    for (let written = 0; written < DATA_BYTES;) {
      const success = Array.from({ length: 100 }, (_, i) => {
        const value = new Uint8Array(prng.pick(sizes)).fill(i);
        written += value.length + 1;
        return { requestPut: { key: bytes(`key/${written}`), value } };
      });
      await Promise.all(clients.slice(0, 2).map(({ rpc }) => rpc.kv.txn({ success })));
    }
    const [own, file] = await Promise.all([save(etcd), save(quoin)]);
    const ratio = statSync(file).size / statSync(own).size;
    t.diagnostic(`${ratio.toFixed(3)} of etcd's size`);
    assert.ok(ratio <= 1.05, `${ratio} of etcd's size`);

    const words = ['snapshot', 'restore', file, ...restoreFlagsOf(restored)];
    const { code, stderr } = await runCommand(tool, words, { timeoutMs: 60_000 });
    assert.equal(code, 0, stderr);
    await restored.start();
    const [expected, actual] = await Promise.all(
      [clients[0]!, clients[2]!].map(async ({ rpc: { kv } }) => {
        // The compaction makes bbolt rewrite the shared leaves.
        const { header } = await kv.deleteRange({ key: bytes('key/1'), rangeEnd: bytes('key/15') });
        await kv.compact({ revision: header!.revision, physical: true });
        await kv.put({ key: bytes('after') });
        return (await kv.range(ALL_KEYS)).kvs;
      }),
    );
    assert.deepEqual(actual, expected);
  });
}
