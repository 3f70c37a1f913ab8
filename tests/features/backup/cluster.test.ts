/** Several members and one archive: who uploads, a cluster that starts from the archive, and a standby. */
import assert from 'node:assert/strict';
import { mkdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { currentOf, spansOf, summarizeAll } from '../../../src/member/backup/index.ts';
import {
  ClusterProcess,
  eventually,
  httpGet,
  MemberProcess,
  sleep,
  tempDir,
} from '../../support/harness/index.ts';
import { FakeBucket, TEST_CREDENTIALS } from './fake-bucket.ts';
import {
  ALL_KEYS,
  archiveAt,
  archived,
  backedUp,
  bytes,
  clientOf,
  enableAuth,
  FAST_ELECTIONS,
  fails,
  logs,
  metricOf,
  succeeds,
  text,
  tool,
} from './support.ts';

Object.assign(process.env, TEST_CREDENTIALS, { AWS_SESSION_TOKEN: '' });

test('one member uploads, and another uploads what a killed leader could not', async (t) => {
  const bucket = await FakeBucket.open();
  const archive = await archiveAt(bucket.url);
  const flags = [...FAST_ELECTIONS, `--backup-url=${bucket.url}`, '--backup-interval=200ms'];
  const cluster = await ClusterProcess.launch('quoin', { flags });
  const client = clientOf(cluster.members);
  t.after(async () => {
    for (const each of [client, archive.store, bucket]) each.close();
    await cluster.stop();
  });
  const hasOneUploader = async (): Promise<void> => {
    const uploads = await Promise.all(
      cluster.running.map((member) => metricOf(member, 'quoin_backup_uploader')),
    );
    const count = uploads.filter((value) => value === 1).length;
    // A second uploader steps back when it sees the other's segments, or else at its next heartbeat.
    if (count > 1) await client.rpc.kv.put({ key: bytes('nudge') });
    assert.equal(count, 1);
  };
  await archived(archive, 1);
  await eventually(hasOneUploader);
  bucket.mode = 'error';
  const { revision } = (await client.rpc.kv.put({ key: bytes('key') })).header!;
  await (await cluster.leader()).kill9();
  bucket.mode = 'up';
  await archived(archive, revision);
  await eventually(hasOneUploader);
  assert.equal((await spansOf(archive, (await summarizeAll(archive))[0]!)).length, 1);
  await eventually(async () => {
    const before = bucket.requests;
    await sleep(1500);
    assert.equal(bucket.requests, before, 'an idle cluster makes no requests between its polls');
  });
});

test('a time is refused, and not mistaken, if the next uploader has a clock that is ahead', async (t) => {
  const folder = tempDir('archive');
  const archive = await archiveAt(folder);
  // With the default timing, only the test moves the leadership.
  const flags = [`--backup-url=${folder}`];
  const cluster = await ClusterProcess.prepare('quoin', { flags });
  const [first, second, third] = cluster.members as [MemberProcess, MemberProcess, MemberProcess];
  const { name, dataDir, clientPort, peerPort, initialCluster } = third;
  const script = 'data:text/javascript,{const%20now=Date.now;Date.now=()=>now()+3600000}';
  const options = {
    name,
    dataDir,
    clientPort,
    peerPort,
    initialCluster,
    env: { NODE_OPTIONS: `${process.env['NODE_OPTIONS'] ?? ''} --import=${script}` },
  };
  const ahead = await MemberProcess.prepare('quoin', {
    ...options,
    flags: [...flags, '--initial-cluster-token=quoin-test'],
  });
  cluster.members[2] = ahead;
  const client = clientOf(cluster.members);
  t.after(async () => {
    client.close();
    await cluster.stop();
  });
  const put = async (): Promise<void> =>
    archived(archive, (await eventually(() => client.rpc.kv.put({ key: bytes('key') }))).header!.revision);
  await Promise.all([first.start(), second.start()]);
  await put();
  await ahead.start();
  // The member needs its own time for the last archived entry.
  await eventually(async () => assert.ok((await metricOf(ahead, 'quoin_backup_lag_seconds'))! < 3));
  await logs(ahead, /found the timeline/);
  await put();
  const { memberId } = (await cluster.status(ahead))!;
  await eventually(async () => {
    await put();
    await succeeds('quoinctl', ['move-leader', memberId.toString(16), `--endpoints=${cluster.endpoints}`]);
  });
  await eventually(async () => assert.equal(await metricOf(ahead, 'quoin_backup_clock_suspect'), 1));
  await put();
  const restore = ['restore', `--from=${folder}`, `--output=${join(tempDir('restored'), 'db')}`];
  await fails(/clock of the uploading member/, 'quoinutl', [
    ...restore,
    `--to-time=${new Date().toISOString()}`,
  ]);
});

test('a member that catches up by a snapshot in a quiet cluster continues its timeline', async (t) => {
  const folder = tempDir('archive');
  const archive = await archiveAt(folder);
  const compacting = ['--snapshot-count=10', '--snapshot-catchup-entries=2'];
  const flags = [...FAST_ELECTIONS, ...compacting, `--backup-url=${folder}`, '--backup-interval=200ms'];
  const cluster = await ClusterProcess.launch('quoin', { flags });
  const [absent, ...others] = cluster.members as [MemberProcess, ...MemberProcess[]];
  const client = clientOf(others);
  t.after(async () => {
    client.close();
    await cluster.stop();
  });
  const put = async (): Promise<number> =>
    (await eventually(() => client.rpc.kv.put({ key: bytes('key') }))).header!.revision;
  await archived(archive, await put());
  await logs(absent, /found the timeline/);
  await absent.stop();
  for (let i = 0; i < 50; i++) await put();
  await archived(archive, await put());
  const ids = await archive.timelineIds();
  await absent.start();
  await logs(absent, /found the timeline/);
  assert.deepEqual(await archive.timelineIds(), ids);
});

for (const extra of [['--autopilot'], []]) {
  test(`a new cluster starts from the archive once, with one command line ${extra}`, async (t) => {
    const folder = tempDir('archive');
    const archive = await archiveAt(folder);
    const old = await backedUp(t, folder);
    await archived(archive, 1);
    await old.put('kept');
    await archived(archive, await old.put('mistake'));
    await old.member.stop();
    const flags = [
      ...FAST_ELECTIONS,
      ...extra,
      `--restore-from=${folder}`,
      '--restore-to-revision=2',
      `--backup-url=${folder}`,
    ];
    const cluster = await ClusterProcess.prepare('quoin', { flags });
    const client = clientOf(cluster.members);
    t.after(async () => {
      client.close();
      await cluster.stop();
    });
    const keys = async (): Promise<string[]> =>
      (await client.rpc.kv.range(ALL_KEYS)).kvs.map(({ key }) => text(key));
    await cluster.start();
    assert.deepEqual(await keys(), ['kept']);
    await archived(archive, (await client.rpc.kv.put({ key: bytes('new') })).header!.revision);
    assert.equal(currentOf(await summarizeAll(archive))[0]!.timeline.parent?.revision, 2);
    await cluster.stop();
    // A member that has lost its volume joins its peers, and does not need the archive for that.
    const lost = cluster.members[0]!;
    if (extra.length > 0) {
      rmSync(lost.dataDir, { recursive: true });
      await Promise.all(cluster.members.slice(1).map((member) => member.start()));
      lost.addFlags(`--restore-from=${folder}/missing`);
    }
    await cluster.start();
    // A learner refuses to give its hash.
    await eventually(() => cluster.agree());
    assert.deepEqual(await eventually(keys), ['kept', 'new']);
  });
}

test('a member does not create an empty cluster in the place of a restore', async () => {
  const member = await MemberProcess.prepare('quoin');
  mkdirSync(join(member.dataDir, 'member', 'restore.tmp'), { recursive: true });
  await assert.rejects(member.start(), /a restore into .* was interrupted/);
  await fails(/a restore into .* has not finished/, 'quoinutl', ['verify', `--data-dir=${member.dataDir}`]);
  member.addFlags(`--restore-from=${tempDir('archive')}`);
  await assert.rejects(member.start(), /there is no backup at/);
});

test('a standby with a root password serves no keys without users, and applies the limits of a member', async (t) => {
  const folder = tempDir('archive');
  const primary = await backedUp(t, folder);
  await primary.put('key', 'value');
  const limits = ['--host-whitelist=elsewhere', '--prefix-rate-limits=limited=0.01'];
  const standby = await MemberProcess.prepare('quoin', {
    flags: [...FAST_ELECTIONS, '--standby', `--restore-from=${folder}`, ...limits],
    env: { ETCD_ROOT_PASSWORD: 'secret' },
  });
  standby.spawn();
  await logs(standby, /the standby serves no keys/);
  const [anonymous, root, guesser] = [
    clientOf([standby]),
    clientOf([standby], 'secret'),
    clientOf([standby], 'x'),
  ];
  t.after(async () => {
    for (const client of [anonymous, root, guesser]) client.close();
    await standby.kill9();
  });
  const read = { key: bytes('key'), serializable: true };
  await assert.rejects(anonymous.rpc.kv.range(read), /serves no keys/);
  await assert.rejects(anonymous.rpc.kv.txn({ success: [{ requestRange: read }] }), /serves no keys/);
  assert.equal((await httpGet(`${standby.clientUrl}/health`, 5000)).status, 421);

  await enableAuth(primary.rpc, 'secret');
  await eventually(() => assert.rejects(anonymous.rpc.kv.range(read), /user name is empty/));
  assert.equal(text((await root.rpc.kv.range(read)).kvs[0]!.value), 'value');
  await assert.rejects(guesser.rpc.kv.range(read), /authentication failed/);
  await logs(standby, /invalid authentication was requested.*"root".*127\.0\.0\.1/);
  const limited = () => root.rpc.kv.range({ ...read, key: bytes('limited') });
  await eventually(() => assert.rejects(limited(), /too many requests/));

  const admin = clientOf([primary.member], 'secret');
  t.after(() => admin.close());
  await admin.rpc.auth.authDisable({});
  await eventually(() => assert.rejects(anonymous.rpc.kv.range(read), /serves no keys/));
  await primary.member.kill9();
  await succeeds('quoinutl', ['standby', 'promote', '--yes', `--data-dir=${standby.dataDir}`]);
  await eventually(() => assert.rejects(anonymous.rpc.kv.range(read), /user name is empty/));
});

test('a standby serves reads with permissions, and is promoted after a restart without its archive', async (t) => {
  const folder = tempDir('archive');
  const primary = await backedUp(t, folder);
  const standby = await MemberProcess.launch('quoin', {
    flags: [...FAST_ELECTIONS, '--standby', `--restore-from=${folder}`],
  });
  const [anonymous, root] = [clientOf([standby]), clientOf([standby], 'secret')];
  t.after(async () => {
    anonymous.close();
    root.close();
    await standby.kill9();
  });
  await primary.put('key', 'value');
  await enableAuth(primary.rpc, 'secret');
  const read = { key: bytes('key'), serializable: true };
  await eventually(() => assert.rejects(anonymous.rpc.kv.range(read), /user name is empty/));
  assert.equal(text((await root.rpc.kv.range(read)).kvs[0]!.value), 'value');
  await assert.rejects(root.rpc.kv.range({ key: read.key }), /only serializable reads/);
  await assert.rejects(root.rpc.kv.put({ key: read.key }), /only serializable reads/);
  assert.equal(JSON.parse((await httpGet(`${standby.clientUrl}/health`, 5000)).body).standby.revision, 2);
  assert.ok((await metricOf(standby, 'quoin_standby_lag_seconds'))! < 60);
  const doctor = await tool('quoinctl', ['doctor', `--endpoints=${standby.endpoint}`, '--user=root:secret']);
  assert.match(doctor.stdout, /is a standby/);
  await primary.member.kill9();
  await standby.stop();
  await fails(/belongs to a standby/, 'quoinutl', ['verify', `--data-dir=${standby.dataDir}`]);
  renameSync(folder, join(tempDir('lost'), 'archive'));
  const promote = ['standby', 'promote', `--data-dir=${standby.dataDir}`];
  await fails(/not running/, 'quoinutl', promote);
  await standby.start();
  assert.match(await succeeds('quoinutl', promote), /at revision 2 /);
  await standby.waitReady();
  assert.equal((await eventually(() => root.rpc.kv.put({ key: read.key }))).header!.revision, 1_000_000_001);
  await standby.kill9();
  await standby.start();
  await fails(/not the data directory of a standby/, 'quoinutl', promote);
});
