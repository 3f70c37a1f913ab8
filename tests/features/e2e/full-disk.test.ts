/** A disk without room: what can be answered is answered, and what could not begin begins once there is room. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  ClusterProcess,
  call,
  get,
  MemberProcess,
  put,
  RawClient,
  revisionNow,
  sleep,
} from '../../support/harness/index.ts';
import { untilFound } from '../ctl/doctor/diagnosis.ts';
import { SmallDisk, withOwnMounts } from './small-disk.ts';

function firstStart(freeBytes: number): void {
  test(`a first start with ${freeBytes} bytes left says so, and is forgotten`, async () => {
    const disk = new SmallDisk();
    disk.fill(freeBytes);
    const member = await MemberProcess.prepare('quoin', { dataDir: disk.dataDir, readyTimeoutMs: 60_000 });
    member.spawn();
    const exit = await member.waitExit();
    assert.equal(exit.code, 1, `${exit.signal}\n${member.log}`);
    assert.match(member.log.trimEnd().split('\n').at(-1)!, /"level":"fatal".*no space left on device/i);
    disk.makeRoom();
    await member.start();
    const client = new RawClient(member.endpoint);
    await put(client, 'a', '1');
    client.close();
    await member.stop('SIGKILL');
  });
}

function defragmentation(): void {
  test('a defragmentation without space fails, and the member keeps serving', async () => {
    const disk = new SmallDisk();
    const member = await MemberProcess.launch('quoin', { dataDir: disk.dataDir, readyTimeoutMs: 60_000 });
    const client = new RawClient(member.endpoint);
    for (let i = 0; i < 60; i++) await put(client, 'large', 'x'.repeat(90_000));
    await put(client, 'small', '1');
    await call(client, 'Compact', 'Compaction', { revision: await revisionNow(client), physical: true });
    const defragment = () => client.unary('/etcdserverpb.Maintenance/Defragment', new Uint8Array(0));
    // Segments that the log was preparing may be given back behind the first filling.
    for (let i = 0; i < 3; i++) {
      disk.fill(0);
      await sleep(300);
    }
    const refused = await defragment();
    assert.equal(refused.code, 2, refused.message);
    assert.match(refused.message, /no space left on device/);
    disk.makeRoom();
    assert.equal((await defragment()).code, 0);
    assert.equal(await get(client, 'small'), '1');
    await put(client, 'small', '2');
    client.close();
    await member.stop('SIGKILL');
  });
}

function diagnosis(): void {
  test('doctor finds a member that stopped because its disk is full', async (t) => {
    const disk = new SmallDisk();
    const cluster = await ClusterProcess.prepare('quoin');
    t.after(() => cluster.stop());
    const [well, full] = cluster.members as [MemberProcess, MemberProcess];
    full.addFlags(`--data-dir=${disk.dataDir}`);
    await cluster.start();
    const client = new RawClient(well.endpoint);
    t.after(() => client.close());
    for (let i = 0; i < 200 && full.isRunning; i++) {
      disk.fill(0);
      // The write is lost if the member that ends was the leader.
      await put(client, 'large', 'x'.repeat(500_000)).catch(() => {});
    }
    assert.deepEqual(await untilFound([well.endpoint], 'member-closed'), [full.name]);
    assert.match(full.log, /no space left on device/i);
  });
}

withOwnMounts(import.meta.url, 'full disks, in a mount namespace that takes them with it', () => {
  // Whole blocks, with which another step of the start fails each time.
  for (const blocks of [0, 1, 2, 20, 40, 400]) firstStart(blocks * 4096);
  defragmentation();
  diagnosis();
});
