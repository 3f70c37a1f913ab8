/** The revision after the restore of a snapshot file, and what an archive makes of it. */
import assert from 'node:assert/strict';
import { rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { currentOf, summarizeAll } from '../../../src/member/backup/index.ts';
import {
  ClusterProcess,
  MemberProcess,
  REPOSITORY_ROOT,
  runCommand,
  tempDir,
} from '../../support/harness/index.ts';
import {
  archiveAt,
  archived,
  backedUp,
  bytes,
  clientOf,
  FAST_ELECTIONS,
  fails,
  logs,
  restoreFlagsOf,
  succeeds,
} from './support.ts';

const BILLION = 1_000_000_000;
const FOREIGN = /is the archive of another cluster/;

/** Runs a member up to revision 3, and saves it. With a `url`, that is its archive. */
async function saved(t: TestContext, url = ''): Promise<string> {
  const file = join(tempDir('snapshot'), 'saved.db');
  const { member, put } = await backedUp(t, url);
  await put('key');
  const revision = await put('key');
  if (url !== '') await archived(await archiveAt(url), revision);
  await succeeds('quoinctl', [`--endpoints=${member.endpoint}`, 'snapshot', 'save', file]);
  await member.stop();
  return file;
}

async function restored(t: TestContext, file: string, url: string, ...flags: string[]) {
  const place = await MemberProcess.prepare('quoin');
  await succeeds('quoinutl', ['snapshot', 'restore', file, ...restoreFlagsOf(place), ...flags]);
  return backedUp(t, url, [], { dataDir: place.dataDir, peerPort: place.peerPort });
}

test('a restore adds a billion, unless a flag or the name of the tool says otherwise', async (t) => {
  const [file, folder] = [await saved(t), tempDir('tools')];
  for (const name of ['ctl', 'utl'])
    for (const prefix of ['etcd', 'quoin'])
      symlinkSync(join(REPOSITORY_ROOT, `bin/quoin${name}`), join(folder, prefix + name));
  for (const [name, flags, revision] of [
    ['quoinutl', [], BILLION + 3],
    ['quoinctl', [], BILLION + 3],
    ['quoinutl', ['--bump-revision=0'], 3],
    ['quoinutl', ['--mark-compacted=false'], 3],
    ['etcdutl', [], 3],
    ['etcdctl', [], 3],
    ['etcdctl', ['--bump-revision=5', '--mark-compacted'], 8],
  ] as const) {
    const dataDir = `--data-dir=${tempDir('restored')}`;
    const { stderr } = await runCommand(join(folder, name), ['snapshot', 'restore', file, dataDir, ...flags]);
    assert.equal(/a second restore.*--bump-revision=2000000000/.test(stderr), revision > BILLION, stderr);
    assert.match(
      await succeeds('quoinutl', ['verify', dataDir]),
      new RegExp(`revision ${revision},`),
      `${name} ${flags}`,
    );
  }
});

test('--restore-from adds a billion and compacts, unless it is told to keep the revision', async (t) => {
  const from = `--restore-from=${await saved(t)}`;
  const old = { key: bytes('key'), revision: 2 };
  const raised = await backedUp(t, '', [from]);
  assert.equal(await raised.put('key'), BILLION + 4);
  await assert.rejects(raised.rpc.kv.range(old), /compacted/);
  const kept = await backedUp(t, '', [from, '--restore-bump-revision=0']);
  assert.equal(await kept.put('key'), 4);
  assert.equal((await kept.rpc.kv.range(old)).count, 1);
});

/** Restores two of three members. The third gets its data from them, leads, and is the only one with a backup. */
async function ledByJoiner(t: TestContext, file: string, url: string, ...flags: string[]) {
  const cluster = await ClusterProcess.prepare('quoin', { size: 3, flags: FAST_ELECTIONS });
  t.after(() => cluster.stop());
  const [a, b, joiner] = cluster.members as [MemberProcess, MemberProcess, MemberProcess];
  for (const member of [a, b]) {
    const identity = member
      .flags()
      .filter((flag) => /^--(name|data-dir|initial-(cluster=|cluster-token|advertise))/.test(flag));
    await succeeds('quoinutl', ['snapshot', 'restore', file, ...identity, ...flags]);
  }
  await Promise.all([a.start(), b.start()]);
  const backupFlags = [`--backup-url=${url}`, '--backup-interval=50ms'];
  joiner.addFlags(...backupFlags);
  await joiner.start();
  const client = clientOf([joiner]);
  t.after(() => client.close());
  const { header } = await client.rpc.maintenance.status({});
  const endpoints = `--endpoints=${cluster.members.map(({ endpoint }) => endpoint)}`;
  await succeeds('quoinctl', [endpoints, 'move-leader', header!.memberId.toString(16)]);
  return { a, joiner, backupFlags, rpc: client.rpc };
}

test('a member that has joined since a restore continues an archive once a restored member has', async (t) => {
  const folder = tempDir('archive');
  const bump = [`--bump-revision=${BILLION}`, '--mark-compacted'];
  const { a, joiner, backupFlags, rpc } = await ledByJoiner(t, await saved(t, folder), folder, ...bump);
  await logs(joiner, /a member that has restored the file itself/);
  await a.stop();
  a.addFlags(...backupFlags);
  await a.start();
  const put = async () => (await rpc.kv.put({ key: bytes('key') })).header!.revision;
  const archive = await archiveAt(folder);
  await archived(archive, await put());
  await put();
  await logs(joiner, /found the timeline of the backup/);
  await a.stop();
  await archived(archive, await put());
  assert.equal((await archive.allTimelineIds()).length, 2);
});

test("another cluster's snapshot stays foreign to an archive, also for a member that has joined since", async (t) => {
  const folder = tempDir('archive');
  await saved(t, folder);
  const file = await saved(t);
  await logs((await restored(t, file, folder)).member, FOREIGN);
  const { a, joiner } = await ledByJoiner(t, file, folder);
  await logs(joiner, FOREIGN);

  // The revision of a cluster that was once restored is no evidence either.
  const later = join(tempDir('snapshot'), 'later.db');
  await succeeds('quoinctl', [`--endpoints=${a.endpoint}`, 'snapshot', 'save', later]);
  await logs((await restored(t, later, folder, '--bump-revision=0')).member, FOREIGN);
  assert.equal((await (await archiveAt(folder)).allTimelineIds()).length, 1);
});

test('the bump of data that was set aside lets no later cluster continue an archive', async (t) => {
  const folder = tempDir('archive');
  await saved(t, folder);
  const file = await saved(t);
  for (const flags of [[], [`--restore-from=${file}`]]) {
    const { member } = await restored(t, file, '', `--bump-revision=${BILLION}`, '--mark-compacted');
    await member.stop();
    await succeeds('quoinutl', ['copies', 'set-aside', `--data-dir=${member.dataDir}`]);
    member.addFlags(...flags);
    await member.start();
    await member.stop();
    member.addFlags(`--backup-url=${folder}`);
    await member.start();
    await logs(member, FOREIGN);
  }
});

test('a restore from an archive that was set aside lets no later cluster continue it', async (t) => {
  const folder = tempDir('archive');
  await saved(t, folder);
  for (const [flags, puts] of [
    [[], 0],
    [['--initial-cluster-token=other'], 5],
  ] as const) {
    const member = await MemberProcess.prepare('quoin');
    t.after(() => member.kill9());
    await succeeds('quoinutl', ['restore', `--from=${folder}`, ...restoreFlagsOf(member)]);
    await succeeds('quoinutl', ['copies', 'set-aside', `--data-dir=${member.dataDir}`]);
    member.addFlags(...flags);
    await member.start();
    const client = clientOf([member]);
    for (let i = 0; i < puts; i++) await client.rpc.kv.put({ key: bytes('key') });
    client.close();
    await member.stop();
    member.addFlags(`--backup-url=${folder}`);
    await member.start();
    await logs(member, FOREIGN);
  }
});

test('the printed bump continues an archive, at each restore of one file', async (t) => {
  const folder = tempDir('archive');
  const [file, archive] = [await saved(t, folder), await archiveAt(folder)];
  for (const expected of [BILLION, 2 * BILLION]) {
    const bump = Number(await succeeds('quoinutl', ['backup', 'bump', file, `--from=${folder}`]));
    assert.equal(bump, expected);
    const { member, put } = await restored(t, file, folder, `--bump-revision=${bump}`, '--mark-compacted');
    await archived(archive, await put('key'));
    await member.stop();
    assert.deepEqual(
      currentOf(await summarizeAll(archive)).map(({ last }) => last.revision),
      [expected + 4],
    );
  }
  rmSync(file);
  await succeeds('quoinutl', ['restore', `--from=${folder}`, `--output=${file}`]);
  await fails(/already above every revision/, 'quoinutl', ['backup', 'bump', file, `--from=${folder}`]);
});
