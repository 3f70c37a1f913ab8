/** A quota below the size of the volume raises NOSPACE before the volume is full, unless that would stop a cluster needlessly. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { SMALL_COMMIT_INTERVAL_MS } from '../../../src/member/server/limits.ts';
import {
  ClusterProcess,
  call,
  eventually,
  type MemberProcess,
  outcome,
  RawClient,
  revisionNow,
  sleep,
  tempDir,
} from '../../support/harness/index.ts';
import { run } from '../ctl/doctor/diagnosis.ts';
import { SmallDisk, withOwnMounts } from './small-disk.ts';

const MIB = 2 ** 20;
const QUOTA = `--quota-backend-bytes=${16 * MIB}`;
/** The pages of a full quota need 24 MiB. */
const TIGHT_MIB = 22;
const RAISED = /its disk is nearly full; raising alarm/;
const NO_SPACE = /database space exceeded/;

/** A member without a disk in `disks` has plenty of room. Each log has room, too. */
async function launch(t: TestContext, disks: (SmallDisk | undefined)[]): Promise<ClusterProcess> {
  const optionsOf = (_: string, i: number) => (disks[i] ? { dataDir: disks[i].dataDir } : {});
  const cluster = await ClusterProcess.prepare('quoin', { size: disks.length, flags: [QUOTA], optionsOf });
  t.after(() => cluster.stop());
  for (const member of cluster.members) member.addFlags(`--wal-dir=${tempDir('wal')}`);
  await cluster.start();
  return cluster;
}

function clientOf(t: TestContext, member: MemberProcess): RawClient {
  const client = new RawClient(member.endpoint);
  t.after(() => client.close());
  return client;
}

function crowdedDisk(): SmallDisk {
  const disk = new SmallDisk(2 * TIGHT_MIB);
  disk.fill(TIGHT_MIB * MIB);
  return disk;
}

/** Rewrites values that take twice their size in pages, until that fails. Returns the error. */
async function fill(client: RawClient, batches = Number.POSITIVE_INFINITY): Promise<string> {
  const value = Buffer.alloc(2100, 'v');
  const success = Array.from({ length: 30 }, (_, i) => ({
    request_put: { key: Buffer.from(`k${i}`), value },
  }));
  for (let i = 0; i < batches; i++, await sleep(5)) {
    const result = await outcome(client, 'Txn', 'Txn', { success });
    if (result !== 'OK') return result;
  }
  return 'OK';
}

async function followDoctor(member: MemberProcess): Promise<string> {
  const { findings } = JSON.parse((await run('doctor', '--json', `--endpoints=${member.endpoint}`)).output);
  const { variant, commands } = findings.find(({ code }: { code: string }) => code === 'alarm-nospace');
  for (const line of commands) assert.equal((await run(...line.split(' ').slice(1))).code, 0, line);
  return variant;
}

withOwnMounts(import.meta.url, 'tight volumes, in a mount namespace that takes them with it', () => {
  test("a member warns, raises NOSPACE, restarts, and takes writes after doctor's commands", async (t) => {
    const [member] = (await launch(t, [new SmallDisk(TIGHT_MIB)])).members as [MemberProcess];
    assert.match(member.log, /the disk is too small for the quota/);
    assert.match(await fill(clientOf(t, member)), NO_SPACE);
    assert.match(member.log, RAISED);
    await member.kill9();
    member.addFlags('--auto-defrag=false');
    member.spawn();
    const client = clientOf(t, member);
    await eventually(() => revisionNow(client));
    assert.equal(await followDoctor(member), 'disk');
    // Without a defragmentation the volume is as full as before, and the free pages are the room.
    assert.equal(await fill(client, 50), 'OK');
  });

  test('a larger quota does not disarm the alarm of a full disk, and a compaction does', async (t) => {
    const [member] = (await launch(t, [crowdedDisk()])).members as [MemberProcess];
    assert.match(await fill(clientOf(t, member)), NO_SPACE);
    await member.stop();
    member.addFlags(`--quota-backend-bytes=${32 * MIB}`);
    member.spawn();
    const client = clientOf(t, member);
    const revision = await eventually(() => revisionNow(client));
    await sleep(15_000);
    assert.match(await fill(client, 1), NO_SPACE);
    await call(client, 'Compact', 'Compaction', { revision });
    await eventually(async () => (await fill(client, 1)) === 'OK');
  });

  test('members whose crowded disks fill together raise NOSPACE, and none exits', async (t) => {
    const cluster = await launch(t, [crowdedDisk(), crowdedDisk(), crowdedDisk()]);
    assert.match(await fill(clientOf(t, cluster.members[0]!)), NO_SPACE);
    await sleep(500);
    assert.equal(cluster.running.length, 3);
  });

  test('they do so under a flood of writes too', async (t) => {
    const cluster = await launch(t, [crowdedDisk(), crowdedDisk(), crowdedDisk()]);
    const floods = Array.from({ length: 12 }, (_, i) => fill(clientOf(t, cluster.members[i % 3]!)));
    for (const result of await Promise.all(floods)) assert.match(result, NO_SPACE);
    await sleep(500);
    assert.equal(cluster.running.length, 3);
  });

  test('a follower raises no alarm for its small disk while the others are a majority', async (t) => {
    const cluster = await launch(t, [undefined, undefined, crowdedDisk()]);
    const [leader, , small] = cluster.members as [MemberProcess, MemberProcess, MemberProcess];
    await cluster.lead(leader);
    assert.match(await fill(clientOf(t, leader)), NO_SPACE);
    assert.match(leader.log, /message exceeded backend quota/);
    assert.deepEqual([RAISED.test(small.log), small.isRunning], [false, false]);
  });

  test('a follower that the majority needs raises NOSPACE, and disarms it when a third member is back', async (t) => {
    const cluster = await launch(t, [undefined, undefined, crowdedDisk()]);
    const [leader, other, small] = cluster.members as [MemberProcess, MemberProcess, MemberProcess];
    await cluster.lead(leader);
    await other.kill9();
    const client = clientOf(t, leader);
    assert.match(await fill(client), NO_SPACE);
    await sleep(500);
    assert.deepEqual([RAISED.test(small.log), small.isRunning], [true, true]);
    other.spawn();
    await eventually(async () => (await fill(client, 1)) === 'OK', 60_000);
  });

  test('a follower does not count on a member that has frozen, although it is still connected', async (t) => {
    const cluster = await launch(t, [undefined, undefined, crowdedDisk()]);
    const [leader, other, small] = cluster.members as [MemberProcess, MemberProcess, MemberProcess];
    await cluster.lead(leader);
    other.pause();
    const result = await fill(clientOf(t, leader));
    other.resume();
    assert.match(result, NO_SPACE);
    assert.deepEqual([RAISED.test(small.log), small.isRunning], [true, true]);
  });

  test('a member whose disk is filled by another program waits for its peers to respond', async (t) => {
    const disk = new SmallDisk(4 * TIGHT_MIB);
    const cluster = await launch(t, [disk, undefined, undefined]);
    const [small] = cluster.members as [MemberProcess];
    const client = clientOf(t, small);
    assert.equal(await fill(client, 170), 'OK');
    // The disk is completely full for a moment while it is filled, so no postponed commit may be left.
    await sleep(SMALL_COMMIT_INTERVAL_MS + 1000);
    disk.fill(MIB / 2);
    assert.equal(await fill(client, 1), 'OK');
    assert.doesNotMatch(small.log, RAISED);
  });

  test('free pages that are too scattered for large values are no room', async (t) => {
    const [member] = (await launch(t, [new SmallDisk(TIGHT_MIB)])).members as [MemberProcess];
    const client = clientOf(t, member);
    const keys = Array.from({ length: 4000 }, (_, i) => Buffer.from(`small${i}`));
    const value = Buffer.alloc(2100);
    const puts = keys.map((key) => ({ request_put: { key, value } }));
    const deletes = keys.filter((_, i) => i % 2 === 0).map((key) => ({ request_delete_range: { key } }));
    for (const operations of [puts, deletes]) {
      for (let at = 0; at < operations.length; at += 100)
        await call(client, 'Txn', 'Txn', { success: operations.slice(at, at + 100) });
    }
    await call(client, 'Compact', 'Compaction', { revision: await revisionNow(client), physical: true });
    let result = 'OK';
    for (let i = 0; result === 'OK'; i++, await sleep(30)) {
      result = await outcome(client, 'Put', 'Put', {
        key: Buffer.from(`large${i}`),
        value: Buffer.alloc(200_000),
      });
      if (i % 2 === 0)
        await outcome(client, 'Compact', 'Compaction', { revision: await revisionNow(client) });
    }
    assert.match(result, NO_SPACE);
    assert.match(member.log, RAISED);
  });

  test('a learner raises no alarm for its disk', async (t) => {
    const cluster = await launch(t, [undefined]);
    const [leader] = cluster.members as [MemberProcess];
    const learner = await cluster.add(leader, { isLearner: true });
    learner.addFlags(`--data-dir=${new SmallDisk(TIGHT_MIB).dataDir}`, `--wal-dir=${tempDir('wal')}`);
    await learner.start();
    assert.match(await fill(clientOf(t, leader)), NO_SPACE);
    assert.match(leader.log, /message exceeded backend quota/);
    assert.doesNotMatch(learner.log, RAISED);
  });
});
