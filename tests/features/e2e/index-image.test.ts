import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { openDatabase } from '../../../src/host/data-dir/database.ts';
import { NODE_CRC32 } from '../../../src/host/node/checksum.ts';
import { NodeDisk } from '../../../src/host/node/fs/disk.ts';
import { Store } from '../../../src/store/mvcc/index.ts';
import { IndexImageFile } from '../../../src/store/storage/index.ts';
import { get, MemberProcess, put, RawClient } from '../../support/harness/index.ts';

/** What a member writes once its store is large. */
async function writeImage(memberDir: string): Promise<void> {
  const backend = await openDatabase(join(memberDir, 'snap', 'db'));
  const store = new Store(backend);
  store.restore();
  const writer = store.images.begin()!;
  await new IndexImageFile(new NodeDisk(), memberDir, NODE_CRC32).write(async () => writer.next(10));
  await backend.close();
}

test('a member starts from an image of its index, and without one if it is damaged', async () => {
  const member = await MemberProcess.launch('quoin');
  const memberDir = join(member.dataDir, 'member');
  const useClient = async (use: (client: RawClient) => Promise<void>): Promise<void> => {
    const client = new RawClient(member.endpoint);
    await use(client).finally(() => client.close());
  };
  try {
    await useClient(async (client) => {
      for (let i = 0; i < 50; i++) await put(client, `k${i % 20}`, `v${i}`);
    });
    await member.stop();
    await writeImage(memberDir);
    await member.start();
    assert.ok(!member.log.includes('is of no use'), member.log);
    await useClient(async (client) => {
      assert.equal(await get(client, 'k3'), 'v43');
      await put(client, 'k3', 'later');
    });
    await member.kill9();
    await member.start();
    assert.ok(!member.log.includes('is of no use'), member.log);
    await useClient(async (client) => assert.equal(await get(client, 'k3'), 'later'));
    await member.stop();
    writeFileSync(join(memberDir, 'snap', 'index'), 'no image');
    await member.start();
    assert.ok(member.log.includes('is of no use'), member.log);
    await useClient(async (client) => assert.equal(await get(client, 'k3'), 'later'));
  } finally {
    if (member.isRunning) await member.stop();
  }
});
