/** A second cluster on an archive, and old or missing data, with real processes. The simulator has many more such days. */
import assert from 'node:assert/strict';
import { cpSync, lstatSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { currentOf, pruneTimeline, summarizeAll } from '../../../src/member/backup/index.ts';
import { eventually, httpGet, MemberProcess, tempDir } from '../../support/harness/index.ts';
import {
  archiveAt,
  archived,
  backedUp,
  FAST_ELECTIONS,
  fails,
  logs,
  metricOf,
  succeeds,
  tool,
} from './support.ts';

const newFile = (): string => `--output=${join(tempDir('restored'), 'db')}`;

const reports = (member: MemberProcess, gauge: string, value = 1): Promise<void> =>
  eventually(async () => assert.equal(await metricOf(member, `quoin_${gauge}`), value));

async function standbyOf(t: TestContext, folder: string) {
  const member = await MemberProcess.launch('quoin', {
    flags: [...FAST_ELECTIONS, '--standby', `--restore-from=${folder}`],
  });
  t.after(() => member.kill9());
  const health = async () => JSON.parse((await httpGet(`${member.clientUrl}/health`, 5000)).body).standby;
  return { member, health };
}

test('a staging clone is reported as a fork, takes nothing over, and is pruned', async (t) => {
  const folder = tempDir('archive');
  const from = `--from=${folder}`;
  const archive = await archiveAt(folder);
  const production = await backedUp(t, folder);
  await archived(archive, await production.put('owner', 'production'));
  const [own] = await summarizeAll(archive);
  const standby = await standbyOf(t, folder);
  const staging = await backedUp(t, folder, [`--restore-from=${folder}`]);
  await archived(archive, await staging.put('owner', 'staging'));
  for (const { member } of [production, staging]) await reports(member, 'backup_forked');
  await reports(standby.member, 'standby_forked');
  await reports(standby.member, 'standby_revision', await production.put('order'));
  assert.match(
    (await tool('quoinctl', ['doctor', `--endpoints=${production.member.endpoint}`])).stdout,
    /has a fork/,
  );
  await fails(/has a fork.*--timeline/, 'quoinutl', ['restore', from, newFile()]);
  assert.match(
    await succeeds('quoinutl', ['restore', from, newFile(), `--timeline=${own!.id}`]),
    /revision 3 /,
  );
  assert.match((await tool('quoinutl', ['backup', 'list', from])).stderr, /has a fork/);

  await staging.member.stop();
  const { id } = (await summarizeAll(archive)).find((each) => each.id !== own!.id)!;
  const prune = ['backup', 'prune', from];
  assert.match(await succeeds('quoinutl', [...prune, '--yes']), /No timeline ended before .*fork/);
  await fails(/has no timeline "typo"/, 'quoinutl', [...prune, '--timeline=typo', '--yes']);
  await fails(/is the original side of the fork/, 'quoinutl', [...prune, `--timeline=${own!.id}`, '--yes']);
  await fails(/--timeline is empty/, 'quoinutl', [...prune, '--timeline=', '--yes']);
  const { stdout } = await fails(/nothing was deleted/, 'quoinutl', [...prune, `--timeline=${id}`], {
    input: 'y\n',
  });
  assert.match(stdout, new RegExp(`${id} \\(\\S+ k?B, continues revision 2 of ${own!.id}`));
  await succeeds('quoinutl', [...prune, `--timeline=${id}`, '--yes']);
  assert.deepEqual(await archive.allTimelineIds(), [own!.id]);
  await fails(/is the only backup/, 'quoinutl', [...prune, `--timeline=${own!.id}`, '--yes']);
  await reports(production.member, 'backup_forked', 0);

  const promotion = await tool('quoinutl', ['standby', 'promote', `--data-dir=${standby.member.dataDir}`]);
  assert.match(promotion.stderr, /has revision 3 \(\S+Z\) .*\n.*may still be running/);
  assert.match(promotion.stdout, /^Promoted the standby at revision 3 /);
});

test("a copy of a member's disk and its original part, and the standby stays with the original", async (t) => {
  const folder = tempDir('archive');
  const archive = await archiveAt(folder);
  const production = await backedUp(t, folder);
  await archived(archive, await production.put('shared'));
  const standby = await standbyOf(t, folder);
  const dataDir = join(tempDir('copy'), 'data');
  // While the original is held up, the copy writes to its timeline.
  production.member.pause();
  cpSync(production.member.dataDir, dataDir, {
    recursive: true,
    filter: (path) => !lstatSync(path).isSocket(),
  });
  const copy = await backedUp(t, folder, [], { dataDir });
  await archived(archive, await copy.put('staging'));
  production.member.resume();
  await logs(production.member, /a copy of a member has written/);
  await copy.put('staging');
  for (let i = 0; i < 3; i++) await production.put(`production/${i}`);
  await archived(archive, 5);
  await eventually(async () =>
    assert.equal(currentOf(await summarizeAll(archive)).filter(({ timeline }) => timeline.parent).length, 2),
  );
  for (const { member } of [production, copy]) await reports(member, 'backup_forked');
  const { id } = await eventually(async () => {
    const displaced = currentOf(await summarizeAll(archive)).find(({ timeline }) => timeline.isDisplaced);
    assert.equal((await standby.health()).timeline, displaced!.id);
    return displaced!;
  });
  await reports(standby.member, 'standby_revision', 5);
  await fails(/has a fork/, 'quoinutl', ['restore', `--from=${folder}`, newFile()]);
  assert.match(
    await succeeds('quoinutl', ['restore', `--from=${folder}`, newFile(), `--timeline=${id}`]),
    /: 4 keys/,
  );
  const parent = `--timeline=${(await summarizeAll(archive)).find((each) => each.id === id)!.timeline.parent!.timeline}`;
  const { stderr } = await tool('quoinutl', [
    'restore',
    `--from=${folder}`,
    newFile(),
    parent,
    '--to-revision=3',
  ]);
  assert.match(stderr, /may be that of the clone|is outside the archive/);
  await copy.member.stop();
  const other = currentOf(await summarizeAll(archive)).find((each) => each.id !== id)!;
  await succeeds('quoinutl', ['backup', 'prune', `--from=${folder}`, `--timeline=${other.id}`, '--yes']);
  await reports(production.member, 'backup_forked', 0);
});

test('flags that are left from a restore do not bring back old data', async (t) => {
  const [old, folder] = [tempDir('archive'), tempDir('archive')];
  const first = await backedUp(t, old);
  await archived(await archiveAt(old), 1);
  await archived(await archiveAt(old), await first.put('key'));
  await first.member.stop();
  for (const [url, flag, message] of [
    [folder, [], /--backup-url has a newer backup than --restore-from/],
    [old, ['--restore-to-revision=2'], /this state of timeline \S+ was restored before/],
  ] as const) {
    const { member, put } = await backedUp(t, url, [`--restore-from=${old}`, ...flag]);
    await archived(await archiveAt(url), await put('key'));
    await member.kill9();
    rmSync(member.dataDir, { recursive: true });
    await assert.rejects(member.start(), message);
  }
  const prune = ['backup', 'prune', `--from=${old}`, '--yes'];
  assert.match(await succeeds('quoinutl', prune), /No timeline ended before/);
  await eventually(async () =>
    assert.match(await succeeds('quoinutl', [...prune, '--ended-before=0s ago']), /Deleted/),
  );
  const [kept, ...others] = await summarizeAll(await archiveAt(old));
  assert.deepEqual([kept!.last.revision, others], [1_000_000_001, []]);
});

test('a timeline that has vanished is reported, until its volume is back', async (t) => {
  const folder = join(tempDir('mount'), 'archive');
  const archive = await archiveAt(folder);
  const { member, put } = await backedUp(t, folder);
  await archived(archive, await put('key'));
  await member.stop();
  const volume = join(tempDir('elsewhere'), 'archive');
  renameSync(folder, volume);
  await member.start();
  await logs(member, /timeline has vanished from the backup/);
  await member.stop();
  await member.start();
  await reports(member, 'backup_timeline_lost');
  await archived(archive, await eventually(() => put('key')));
  await member.stop();
  rmSync(folder, { recursive: true });
  renameSync(volume, folder);
  // After a longer time, the member no longer has the last entries of the old timeline.
  rmSync(join(member.dataDir, 'member', 'backup.times'));
  await member.start();
  await archived(archive, await eventually(() => put('key')));
  await reports(member, 'backup_timeline_lost', 0);
  assert.equal(currentOf(await summarizeAll(archive)).length, 1);
});

test('segments that vanish just after their upload are noticed', async (t) => {
  const folder = join(tempDir('mount'), 'archive');
  const archive = await archiveAt(folder);
  const { member, put } = await backedUp(t, folder, ['--backup-interval=1s']);
  await archived(archive, 1);
  await archived(archive, await put('before'));
  await archived(archive, await put('lost'));
  member.pause();
  const { id, last } = (await summarizeAll(archive))[0]!;
  for await (const { name } of archive.segments(id, last.index)) rmSync(join(folder, name));
  member.resume();
  await put('after');
  await logs(member, /segments have vanished from the backup/);
  await eventually(async () =>
    assert.match(await succeeds('quoinutl', ['restore', `--from=${folder}`, newFile()]), /: 3 keys/),
  );
});

test('a cluster whose timeline was pruned by mistake starts a new one', async (t) => {
  const folder = tempDir('archive');
  const archive = await archiveAt(folder);
  const production = await backedUp(t, folder);
  await archived(archive, await production.put('key'));
  await production.member.stop();
  const [old] = await summarizeAll(archive);
  const staging = await backedUp(t, folder, [`--restore-from=${folder}`]);
  await archived(archive, await staging.put('key'));
  await eventually(() =>
    succeeds('quoinutl', ['backup', 'prune', `--from=${folder}`, `--timeline=${old!.id}`, '--yes']),
  );
  await production.member.start();
  for (const gauge of ['backup_timeline_lost', 'backup_forked']) await reports(production.member, gauge);
});

test('an old host that starts after a restore makes a fork, which can be ended without deleting', async (t) => {
  const folder = tempDir('archive');
  const archive = await archiveAt(folder);
  const old = await backedUp(t, folder);
  await archived(archive, await old.put('old'));
  await old.member.stop();
  const timeline = (await summarizeAll(archive))[0]!.id;
  const restored = await backedUp(t, folder, [`--restore-from=${folder}`, `--restore-timeline=${timeline}`]);
  await archived(archive, await restored.put('new'));
  await old.member.start();
  await eventually(() => old.put('stray'));
  await reports(restored.member, 'backup_forked');
  for (const { member } of [old, restored]) await member.stop();
  rmSync(restored.member.dataDir, { recursive: true });
  await assert.rejects(restored.member.start(), /was restored before/);
  const end = ['backup', 'prune', `--from=${folder}`, `--timeline=${timeline}`, '--end-only'];
  await fails(/its cluster may be running/, 'quoinutl', end);
  await succeeds('quoinutl', [...end, '--yes']);
  const restore = (...flags: string[]) =>
    tool('quoinutl', ['restore', `--from=${folder}`, newFile(), ...flags]);
  assert.match((await restore()).stdout, /^Restored revision 1000000001 /);
  assert.match(
    (await restore(`--timeline=${timeline}`)).stderr,
    /other timelines have a later or a different state/,
  );
});

test('a disk that is rolled back twice makes no fork, and neither does a prune that is interrupted', async (t) => {
  const folder = tempDir('archive');
  const archive = await archiveAt(folder);
  const { member, put } = await backedUp(t, folder);
  await archived(archive, await put('key'));
  await member.stop();
  const image = join(tempDir('image'), 'data');
  cpSync(member.dataDir, image, { recursive: true });
  for (const timelines of [1, 2, 3]) {
    rmSync(member.dataDir, { recursive: true });
    cpSync(image, member.dataDir, { recursive: true });
    await member.start();
    await eventually(async () => assert.equal((await summarizeAll(archive)).length, timelines));
    await logs(member, /started uploading/);
    await eventually(() => put('key'));
    await member.stop();
  }
  const all = await summarizeAll(archive);
  assert.equal(currentOf(all).length, 1);
  const standby = await standbyOf(t, folder);
  await eventually(async () => assert.equal((await standby.health()).timeline, currentOf(all)[0]!.id));
  await standby.member.stop();
  await standby.member.start();
  await reports(standby.member, 'standby_failing', 0);
  await standby.member.stop();
  assert.doesNotMatch(standby.member.log, /loaded the backup/);
  const { id } = all.find(({ timeline }) => timeline.parent === undefined)!;
  const remove = archive.store.delete.bind(archive.store);
  for (let isDone = false; !isDone;) {
    let allowed = 1;
    // Deleting what is gone succeeds, and makes no progress.
    archive.store.delete = async (name) => {
      if ((await archive.store.get(name)) !== undefined && allowed-- <= 0) throw new Error('interrupted');
      return remove(name);
    };
    isDone = await pruneTimeline(archive, await summarizeAll(archive), id).then(
      () => true,
      () => false,
    );
    assert.equal(currentOf(await summarizeAll(archive)).length, 1);
  }
});

test('a prune without a timeline spares one that has lost its bases, and was followed only just now', async (t) => {
  const folder = tempDir('archive');
  const archive = await archiveAt(folder);
  const old = await backedUp(t, folder);
  await archived(archive, await old.put('key'));
  await old.member.stop();
  const { id } = (await summarizeAll(archive))[0]!;
  const restored = await backedUp(t, folder, [`--restore-from=${folder}`]);
  await archived(archive, await restored.put('key'));
  rmSync(join(folder, id, 'bases'), { recursive: true });
  const prune = ['backup', 'prune', `--from=${folder}`, '--yes'];
  assert.match(await succeeds('quoinutl', prune), /No timeline ended before/);
  const head = await archive.readHead(id);
  await archive.writeRecord(`${id}/head`, { ...head, time: Date.now() });
  assert.match(await succeeds('quoinutl', [...prune, '--ended-before=0s ago']), /No timeline ended before/);
  rmSync(join(folder, id, 'head'));
  assert.match(await succeeds('quoinutl', [...prune, '--ended-before=0s ago']), /Deleted timeline/);
});
