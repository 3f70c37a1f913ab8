import assert from 'node:assert/strict';
import { test } from 'node:test';
import { etcdFormats, FollowerFixture } from '../../../../tests/support/fixtures/server/follower-fixture.ts';
import { concatBytes, decodeUtf8, encodeUtf8, Prng } from '../../../base/stdx/index.ts';
import type { Snapshot } from '../../../raft/index.ts';
import { BoltFile, bytesSource } from '../../../store/bolt/index.ts';
import { readEtcdDatabase, v2StoreOf } from '../../../store/formats/index.ts';
import { AgreedVersion, Downgrade, readIdentity } from '../../../store/state-machine/index.ts';
import { SNAPSHOT_REST_MS_MAX } from '../limits.ts';
import { MemorySpool } from './spool.ts';

/** The sizes of the follower's content and of the leader's snapshot. */
const OLD = 30;
const NEW = 400;

async function openMember(seed: number, name: string, last: number) {
  const spools: MemorySpool[] = [];
  const formats = etcdFormats(() => {
    const spool = new MemorySpool();
    spools.push(spool);
    return Promise.resolve(spool);
  });
  const member = new FollowerFixture(new Prng(seed), name, { snapshotCount: 1000 }, formats);
  await member.run();
  await member.feed(last);
  await member.flushed();
  return { member, spools, snapshots: formats.snapshots };
}

test('a follower installs a database and continues from it', async () => {
  const { member: source } = await openMember(99, 'm2', NEW);
  const { member: follower } = await openMember(1, 'm1', OLD);
  const { identity } = follower.member.machine;
  await follower.finish(follower.deliver(follower.messageAbout(source), await source.chunks()));
  await follower.until(() => follower.appliedIndex === NEW);
  assert.equal(follower.digest(), source.digest());
  assert.deepEqual(readIdentity(follower.backend), identity, 'the backend stays its own');
  const responses = follower.network.sent.filter((message) => message.kind === 'append-response');
  assert.deepEqual([responses.at(-1)!.index, responses.at(-1)!.reject], [NEW, false]);
  await follower.feed(NEW + 100);
  await source.feed(NEW + 100);
  assert.equal(follower.digest(), source.digest());
  follower.store.validate();
  await follower.close();
  follower.reopen();
  await follower.run();
  await follower.feed(NEW + 100);
  assert.equal(follower.digest(), source.digest());
  assert.deepEqual(follower.fatal, []);
});

test('the members come from the message, because the list in the database can be stale', async () => {
  const { member: source } = await openMember(99, 'm2', NEW);
  const { member: follower } = await openMember(2, 'm1', OLD);
  const message = follower.messageAbout(source);
  const cluster = source.member.machine.cluster.copy();
  cluster.add({ id: 77n, name: 'late', peerUrls: ['http://late:2380'], clientUrls: [], isLearner: false });
  cluster.remove(78n);
  // An update of its URLs has made the list show this learner as a voter.
  const confState = { ...message.snapshot.confState, learners: [77n] };
  const snapshot = { ...message.snapshot, confState, data: encodeUtf8(v2StoreOf(cluster, '3.6.0')) };
  await follower.finish(follower.deliver({ ...message, snapshot }, await source.chunks()));
  await follower.until(() => follower.appliedIndex === NEW);
  const { machine } = follower.member;
  assert.deepEqual(machine.cluster.get(77n), cluster.get(77n));
  assert.ok(machine.cluster.isRemoved(78n));
  assert.deepEqual(machine.confState, confState);
  assert.equal(machine.version.text, '3.6.0');
});

test('a damaged snapshot, or one that differs from its metadata, is rejected and leaves no files', async () => {
  const { member: source } = await openMember(99, 'm2', NEW);
  const chunks = await source.chunks();
  const { member: follower, spools } = await openMember(3, 'm1', OLD);
  const before = follower.digest();
  const message = follower.messageAbout(source);
  const { snapshot } = message;
  const announced = (changed: Partial<Snapshot>) => ({ ...message, snapshot: { ...snapshot, ...changed } });
  const file = concatBytes(chunks);
  const bent = file.slice();
  // Corrupt the type of the page that holds the root bucket.
  bent[file.length - 4096 + 8]! ^= 1;
  const confState = { ...snapshot.confState, voters: [...snapshot.confState.voters, 77n] };
  const cases: [RegExp, () => Promise<unknown>][] = [
    [
      /at entry 400 of term 2, but the snapshot is at entry 401/,
      () => follower.deliver(announced({ index: NEW + 1 }), chunks),
    ],
    [/entry 400 of term 1/, () => follower.deliver(announced({ term: 1 }), chunks)],
    [/does not match its Raft configuration/, () => follower.deliver(announced({ confState }), chunks)],
    [/page \d+/, () => follower.deliver(message, [bent])],
    [/the file is truncated/, () => follower.deliver(message, [file.subarray(0, -4096)])],
    [/it is not a bbolt file/, () => follower.deliver(message, [new Uint8Array(100)])],
    [
      /aborted/,
      async () => {
        const writer = follower.network.receiver!.beginSnapshot(message)!;
        for (const chunk of chunks) await writer.write(chunk);
        const finishing = writer.finish();
        writer.abort();
        await finishing;
      },
    ],
  ];
  for (const [reason, attempt] of cases) {
    await assert.rejects(follower.finish(attempt()), reason);
    await follower.until(() => follower.lines.some((line) => line.includes('a snapshot was dropped')));
    follower.lines.length = 0;
    assert.equal(await follower.backend.leftover(), undefined, reason.source);
    assert.equal(spools.at(-1)!.read(0, 1).length, 0, reason.source);
    assert.equal(follower.digest(), before, reason.source);
    const isRefused = reason.source === 'aborted' || (await follower.deliver(message, chunks)) === false;
    assert.ok(isRefused, `another snapshot is refused for a while: ${reason.source}`);
    follower.clock.advance(SNAPSHOT_REST_MS_MAX);
  }
  await follower.finish(follower.deliver(message, chunks));
  await follower.until(() => follower.appliedIndex === NEW);
  assert.equal(follower.digest(), source.digest());
});

test('a database that is ahead of its message is installed, and no older one replaces it', async () => {
  const { member: source } = await openMember(99, 'm2', 50);
  const announced = source.member.machine.appliedIndex - 10;
  const { member: follower } = await openMember(1, 'm1', OLD);
  const [message, older] = [follower.messageAbout(source), await source.chunks()];
  await source.feed(60);
  await source.flushed();
  const snapshot = { ...message.snapshot, index: announced };
  await follower.finish(follower.deliver({ ...message, snapshot }, await source.chunks()));
  await follower.until(() => follower.appliedIndex === announced);
  const response = follower.network.sent.findLast(({ kind }) => kind === 'append-response');
  assert.equal(response?.kind === 'append-response' && response.index, announced);
  await assert.rejects(follower.finish(follower.deliver(message, older)), /this member's is at entry 60/);
  for (const each of [source, follower]) await each.feed(70);
  assert.equal(follower.digest(), source.digest());
});

test('the version of the cluster and its downgrade go along', async () => {
  const { member: source, snapshots } = await openMember(99, 'm2', OLD);
  const version = new AgreedVersion();
  version.apply('3.6.0');
  const downgrade = new Downgrade();
  downgrade.apply({ enabled: true, version: '3.5.0' });
  void source.backend.commit((tx) => {
    version.write(tx);
    downgrade.write(tx);
  });
  await source.until(() => source.backend.get('meta', new TextEncoder().encode('downgrade')) !== undefined);
  const chunks = await source.chunks();
  const database = readEtcdDatabase(new BoltFile(bytesSource(concatBytes(chunks))), 'file');
  assert.deepEqual(
    [database.clusterVersion, database.downgrade],
    ['3.6.0', { enabled: true, version: '3.5.0' }],
  );
  assert.deepEqual([database.index, database.term], [OLD, 2]);
  const data = snapshots.announcement(source.backend);
  const { Root } = JSON.parse(decodeUtf8(data, 0, data.length));
  assert.equal(Root.Children['0'].Children.version.Value, '3.6.0');
  const { member: follower } = await openMember(5, 'm1', 0);
  await follower.finish(follower.deliver(follower.messageAbout(source), chunks));
  await follower.until(() => follower.appliedIndex === OLD);
  const { machine } = follower.member;
  assert.deepEqual([machine.version.text, machine.downgrade.target.version], ['3.6.0', '3.5.0']);
});

for (const sender of ['this release', 'etcd or an older release']) {
  test(`the keys of ${sender} are ${sender === 'this release' ? 'not ' : ''}spooled`, async () => {
    const { member: source } = await openMember(99, 'm2', NEW);
    const { member: follower, spools } = await openMember(1, 'm1', OLD);
    const file = concatBytes(await source.chunks());
    // The rest of the first page names the pages of the keys.
    if (sender !== 'this release') file.fill(0, 80, 4096);
    await follower.finish(follower.deliver(follower.messageAbout(source), [file]));
    await follower.until(() => follower.appliedIndex === NEW);
    assert.equal(follower.digest(), source.digest());
    follower.store.validate();
    assert.equal(spools[0]!.sizeBytes < file.length, sender === 'this release');
  });
}
