/** One member and its archive: bad input, damage, outages, retention and other clusters. */
import assert from 'node:assert/strict';
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import { gunzipSync, gzipSync } from 'node:zlib';
import { isForked, spansOf, summarizeAll } from '../../../src/member/backup/index.ts';
import { unpackReleased } from '../../etcd/compatibility/released-data.ts';
import { eventually, MemberProcess, sleep, tempDir } from '../../support/harness/index.ts';
import { FakeBucket, TEST_CREDENTIALS } from './fake-bucket.ts';
import {
  archiveAt,
  archived,
  backedUp,
  bytes,
  clientOf,
  enableAuth,
  fails,
  logs,
  metricOf,
  restoreFlagsOf,
  succeeds,
  tool,
} from './support.ts';

Object.assign(process.env, TEST_CREDENTIALS, { AWS_SESSION_TOKEN: '' });

const filesOf = (folder: string, part: string): string[] =>
  readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .filter((path) => path.includes(part))
    .sort();

const newPath = (): string => join(tempDir('restored'), 'target');

test('bad input gets a clear error and changes nothing', async (t) => {
  const [folder, key, otherKey] = [tempDir('archive'), newPath(), newPath()];
  writeFileSync(key, 'ab'.repeat(32));
  writeFileSync(otherKey, 'cd'.repeat(32));
  const { member, put } = await backedUp(t, folder, [`--backup-key-file=${key}`]);
  await archived(await archiveAt(folder, key), await put('key', 'a plain value'));
  await member.stop();
  for (const path of filesOf(folder, '')) assert.throws(() => gunzipSync(readFileSync(path)), path);
  const target = newPath();
  const restore = ['restore', `--from=${folder}`, `--backup-key-file=${key}`, `--data-dir=${target}`];
  for (const [flag, message] of [
    ['--to-time=2026-12-26 14:02:00', /no clear zone/],
    ['--to-time=', /cannot be read/],
    ['--to-time=1h ago', /outside the archive. The archive has:\n {2}timeline .*: revision \d/],
    ['--to-time=2999-01-01T00:00:00Z', /in the future/],
    ['--to-revision=99', /revision 99 is outside the archive/],
    [`--backup-key-file=${otherKey}`, /wrong key/],
    ['--backup-key-file=', /the archive is encrypted/],
    [`--from=${newPath()}`, /there is no backup at/],
    [`--data-dir=${folder}`, /not empty/],
  ] as const) {
    await fails(message, 'quoinutl', [...restore, flag]);
    assert.equal(existsSync(target), false);
  }
});

test('verify names damage and what can still be restored, and restore agrees', async (t) => {
  const folder = tempDir('archive');
  const archive = await archiveAt(folder);
  const { member, put } = await backedUp(t, folder);
  for (let i = 0; i < 3; i++) await archived(archive, await put('key', String(i)));
  const hashOf = (path: string) => JSON.parse(gunzipSync(readFileSync(path)).toString());
  await eventually(() => assert.equal(hashOf(filesOf(folder, '/hashes/').at(-1)!).revision, 4));
  await member.stop();
  assert.match(
    await succeeds('quoinutl', ['backup', 'verify', `--from=${folder}`]),
    /intact[\s\S]*hashes matched: [1-9]/,
  );
  const damaged = async (part: string, damage: (path: string) => void, report: RegExp): Promise<string> => {
    const copy = newPath();
    cpSync(folder, copy, { recursive: true });
    damage(filesOf(copy, '').findLast((path) => new RegExp(part).test(path))!);
    assert.match((await fails(/damaged/, 'quoinutl', ['backup', 'verify', `--from=${copy}`])).stdout, report);
    return copy;
  };
  const cut = (path: string): void => writeFileSync(path, readFileSync(path).subarray(0, -3));
  const middle = String.raw`/log/.*\d{16}-\d+-3-`;
  for (const [damage, report] of [
    [cut, /damage: \S+-3-\S+ is damaged[\s\S]*restorable: .* to revision 2 /],
    [rmSync, /is missing the entries[\s\S]*restorable: .* to revision 2 /],
  ] as const) {
    const restore = ['restore', `--from=${await damaged(middle, damage, report)}`, `--data-dir=${newPath()}`];
    await fails(/can be restored up to revision 2 /, 'quoinutl', restore);
    assert.match(await succeeds('quoinutl', [...restore, '--to-revision=2']), /Restored revision 2 /);
  }
  await damaged(String.raw`/log/.*\d{16}-\d+-4-`, rmSync, /is missing the entries[\s\S]*to revision 3 /);
  await damaged('/parts/', rmSync, /parts\S+ is missing[\s\S]*restorable: nothing/);
  await damaged(basename(filesOf(folder, '/log/')[0]!), cut, /is damaged: it does not match its checksum/);
  await damaged('/timelines/', rmSync, /timelines\S+ is missing\n.*restorable: .* to revision 4 /);
  const falsify = (path: string): void =>
    writeFileSync(path, gzipSync(JSON.stringify({ ...hashOf(path), hash: 1 })));
  await damaged('/hashes/', falsify, /does not match the state at revision 4/);
});

test('a dead bucket costs bounded memory and no write, and a new base closes the gap', async (t) => {
  const bucket = await FakeBucket.open();
  const archive = await archiveAt(bucket.url);
  t.after(() => [archive.store, bucket].map((each) => each.close()));
  const { member, put } = await backedUp(t, bucket.url);
  const before = await put('before');
  await archived(archive, before);
  bucket.mode = 'denied';
  for (let i = 0; i < 70; i++) await put('large', 'x'.repeat(1_000_000));
  await logs(member, /the backup failed.*HTTP 403 AccessDenied/);
  assert.equal(await metricOf(member, 'quoin_backup_failing'), 1);
  assert.ok((await metricOf(member, 'quoin_backup_buffered_bytes'))! <= 64 * 1024 * 1024);
  await eventually(async () => assert.ok((await metricOf(member, 'quoin_backup_lag_seconds'))! > 1));
  bucket.mode = 'up';
  const after = await put('after');
  await archived(archive, after);
  await eventually(async () => assert.ok((await metricOf(member, 'quoin_backup_lag_seconds'))! < 1));
  const spans = await spansOf(archive, (await summarizeAll(archive))[0]!);
  assert.deepEqual(
    spans.map(({ last }) => last.revision),
    [before, after],
  );
  const restore = ['restore', `--from=${bucket.url}`, `--output=${newPath()}`];
  await fails(/has a gap there.*up to revision 2 .*again from/, 'quoinutl', [...restore, '--to-revision=10']);
  assert.match(
    await succeeds('quoinutl', ['backup', 'verify', `--from=${bucket.url}`]),
    /intact[\s\S]*recorded gaps: 1/,
  );
  for (const secret of Object.values(TEST_CREDENTIALS)) assert.ok(!member.log.includes(secret));
  bucket.mode = 'stalled';
  await put('last');
  assert.equal((await member.stop('SIGTERM')).signal, 'SIGTERM');
});

test('retention deletes old objects, and the scheduled verification passes meanwhile', async (t) => {
  const folder = tempDir('archive');
  const archive = await archiveAt(folder);
  const flags = ['--backup-base-interval=100ms', '--backup-retention=400ms', '--backup-verify-interval=1s'];
  const { member, put } = await backedUp(t, folder, flags);
  await eventually(async () => {
    await put('key');
    assert.ok((await summarizeAll(archive))[0]!.first.revision > 4);
    assert.equal(await metricOf(member, 'quoin_backup_damaged'), 0);
  });
  await member.stop();
  assert.doesNotMatch(member.log, /"level":"error"/);
  assert.deepEqual(
    filesOf(folder, '').filter((path) => /\/(log|parts)\/.*0{15}[1-4]-/.test(path)),
    [],
  );
  await succeeds('quoinutl', ['backup', 'verify', `--from=${folder}`]);
});

test('another cluster writes nothing to an archive, even with the same ID, and cannot undo from it', async (t) => {
  const folder = tempDir('archive');
  const first = await backedUp(t, folder);
  await archived(await archiveAt(folder), await first.put('key'));
  await first.member.stop();
  const objects = filesOf(folder, '');
  // A new cluster would not start beside the backup, so these get the archive later.
  const twin = await backedUp(t, '', [], { peerPort: first.member.peerPort });
  const other = await backedUp(t, '');
  for (const { member, put } of [twin, other]) {
    await member.stop();
    member.addFlags(`--backup-url=${folder}`);
    await member.start();
    for (let i = 0; i < 10; i++) await put('key', 'theirs');
    await logs(member, /is the archive of another cluster/);
  }
  // By now the twin's log is longer than the archive's, and has lost the entries that show the difference.
  await twin.member.stop();
  rmSync(join(twin.member.dataDir, 'member', 'backup.times'));
  await twin.member.start();
  await logs(twin.member, /another cluster with the same ID/);
  assert.deepEqual(filesOf(folder, ''), objects);
  const undo = [
    'undo',
    'key',
    '--to-revision=2',
    '--yes',
    `--from=${folder}`,
    `--endpoints=${other.member.endpoint}`,
  ];
  await fails(/is the archive of another cluster/, 'quoinctl', undo);
});

test('a cluster that was restored from a snapshot file starts a new timeline', async (t) => {
  const [folder, file] = [tempDir('archive'), newPath()];
  const archive = await archiveAt(folder);
  const first = await backedUp(t, folder);
  await archived(archive, await first.put('key'));
  await first.member.stop();
  await succeeds('quoinutl', ['restore', `--from=${folder}`, `--output=${file}`]);
  const { dataDir, peerPort, peerUrl, initialCluster } = await MemberProcess.prepare('quoin');
  const flags = [
    '--name=m1',
    `--data-dir=${dataDir}`,
    `--initial-cluster=${initialCluster}`,
    `--initial-advertise-peer-urls=${peerUrl}`,
  ];
  await succeeds('quoinutl', ['snapshot', 'restore', file, ...flags]);
  const second = await backedUp(t, folder, [], { dataDir, peerPort });
  assert.equal(await second.put('key'), 2_000_000_001);
  await archived(archive, 2_000_000_001);
  const [old, current] = (await summarizeAll(archive)).toSorted((a, b) => a.last.revision - b.last.revision);
  assert.equal(current!.timeline.parent?.timeline, old!.timeline.id);
  rmSync(join(folder, old!.timeline.id, 'bases'), { recursive: true });
  const { stdout } = await fails(/damaged/, 'quoinutl', ['backup', 'verify', `--from=${folder}`]);
  assert.match(stdout, /is missing its base snapshots/);
  await succeeds('quoinutl', ['backup', 'prune', `--from=${folder}`, `--timeline=${old!.id}`, '--yes']);
  assert.deepEqual(await archive.allTimelineIds(), [current!.id]);
});

test('an idle cluster replaces a base that was deleted from the archive', async (t) => {
  const folder = tempDir('archive');
  const archive = await archiveAt(folder);
  const { member, put } = await backedUp(t, folder);
  const revision = await put('key');
  await archived(archive, revision);
  for (const path of [...filesOf(folder, '/bases/'), ...filesOf(folder, '/parts/')]) rmSync(path);
  // The first check of the archive may still be running, and notice it first.
  await logs(member, /the newest base snapshot was deleted|"cause":"damaged"/);
  await archived(archive, revision);
  await member.stop();
  assert.match(
    await succeeds('quoinutl', ['backup', 'verify', `--from=${folder}`]),
    /restorable: revision 2 /,
  );
});

test('a cluster of release 0.1 has an intact archive after it has switched its protocol', async (t) => {
  const folder = tempDir('archive');
  const dataDir = join(unpackReleased('0.1-one-member'), 'one');
  const { member } = await backedUp(t, folder, ['--backup-interval=1s'], { name: 'one', dataDir });
  await eventually(() => assert.notDeepEqual(filesOf(folder, '/hashes/'), []));
  await member.stop();
  assert.match(await succeeds('quoinutl', ['backup', 'verify', `--from=${folder}`]), /intact/);
});

test("history reads a restored cluster's own timeline, and names the one before it", async (t) => {
  const folder = tempDir('archive');
  const archive = await archiveAt(folder);
  const first = await backedUp(t, folder);
  // A write that the first base already contains has no time.
  await archived(archive, 1);
  await archived(archive, await first.put('key', 'before'));
  const prepared = await MemberProcess.prepare('quoin');
  await succeeds('quoinutl', ['restore', `--from=${folder}`, ...restoreFlagsOf(prepared)]);
  const second = await backedUp(t, folder, [], { dataDir: prepared.dataDir, peerPort: prepared.peerPort });
  await archived(archive, 1_000_000_000);
  await archived(archive, await second.put('key', 'after'));
  // The first cluster keeps running, so that both timelines have a latest state.
  await eventually(async () => assert.ok(isForked(await summarizeAll(archive))));
  const history = ['history', 'key', `--from=${folder}`, `--endpoints=${second.member.endpoint}`];
  const { stdout, stderr } = await tool('quoinctl', history);
  assert.match(stdout, /^1000000001 \S+Z - put "key" "after"$/m);
  const timeline = /For earlier changes, add --timeline (\S+)\./.exec(stderr)?.[1];
  assert.match(
    await succeeds('quoinctl', [...history, `--timeline=${timeline}`]),
    /^2 \S+Z - put "key" "before"$/m,
  );
});

test('history has times and users, and undo reaches back before a compaction', async (t) => {
  const folder = tempDir('archive');
  const { member, rpc, put } = await backedUp(t, folder);
  await archived(await archiveAt(folder), 1);
  await put('app/key', 'old\u001b[2J');
  await enableAuth(rpc, 'secret');
  const root = clientOf([member], 'secret');
  t.after(() => root.close());
  const time = new Date().toISOString();
  await sleep(5);
  const { revision } = (await root.rpc.kv.deleteRange({ key: bytes('app/key') })).header!;
  await root.rpc.kv.compact({ revision });
  const reach = [`--endpoints=${member.endpoint}`, '--user=root:secret'];
  assert.match(
    await succeeds('quoinctl', ['history', 'app/key', `--from=${folder}`, ...reach]),
    /^2 \S+Z - put "app\/key" "old\\x1b\[2J"\n3 \S+Z root delete "app\/key"\n$/,
  );
  await fails(/has been compacted: name the archive/, 'quoinctl', [
    'undo',
    'app/key',
    '--to-revision=2',
    ...reach,
  ]);
  const undo = ['undo', '--prefix', 'app/', `--to-time=${time}`, `--from=${folder}`, ...reach];
  assert.match((await fails(/nothing was changed/, 'quoinctl', undo)).stdout, /^create "app\/key"/);
  assert.match(await succeeds('quoinctl', undo, { input: 'y\n' }), /Done at revision 4/);
});
