/** A member without data does not start into a loss. These members have no autopilot. */
import assert from 'node:assert/strict';
import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ClusterProcess, eventually, MemberProcess, tempDir } from '../../support/harness/index.ts';
import { archiveAt, archived, backedUp, FAST_ELECTIONS, logs, succeeds } from './support.ts';

const get = (member: MemberProcess): Promise<string> =>
  succeeds('quoinctl', [`--endpoints=${member.endpoint}`, 'get', 'key', '--print-value-only']);

test('a late founder joins beside the backup, but members that have all lost their data found nothing', async (t) => {
  const folder = tempDir('archive');
  const flags = [...FAST_ELECTIONS, `--backup-url=${folder}`, '--backup-interval=50ms'];
  const cluster = await ClusterProcess.prepare('quoin', { size: 3, flags });
  t.after(() => cluster.stop());
  const [a, b, late] = cluster.members as [MemberProcess, MemberProcess, MemberProcess];
  await Promise.all([a.start(), b.start()]);
  await succeeds('quoinctl', [`--endpoints=${a.endpoint}`, 'put', 'key', 'kept']);
  await archived(await archiveAt(folder), 2);
  await late.start();
  assert.equal(await get(late), 'kept\n');

  for (const member of cluster.members) await member.kill9();
  for (const member of cluster.members) {
    rmSync(member.dataDir, { recursive: true });
    member.spawn();
  }
  for (const member of cluster.members)
    await logs(member, /creates no empty cluster.*holds a backup.*--restore-from/);
});

test('a founder retries an archive that it cannot read, and a member with data does not wait for it', async (t) => {
  const blocker = join(tempDir('mount'), 'archive');
  const url = `--backup-url=${blocker}/prod`;
  writeFileSync(blocker, '');
  const member = await MemberProcess.prepare('quoin', { flags: [url] });
  t.after(() => member.kill9());
  member.spawn();
  await logs(member, /cannot tell whether .* holds a backup/);
  rmSync(blocker);
  await eventually(async () => assert.equal(await get(member), ''));
  await member.stop();
  rmSync(blocker, { recursive: true, force: true });
  writeFileSync(blocker, '');
  await member.start();
});

test("a first start beside Gardener's mark is refused, and a restart is not", async (t) => {
  const folder = tempDir('gardener');
  const mark = join(folder, 'safe_guard');
  writeFileSync(mark, 'shoot--dev');
  const member = await MemberProcess.prepare('quoin', { dataDir: join(folder, 'new.etcd') });
  t.after(() => member.kill9());
  await assert.rejects(member.start(), /safe_guard shows that Gardener.*delete that file/);
  rmSync(mark);
  await member.start();
  await member.stop();
  writeFileSync(mark, 'shoot--dev');
  await member.start();
});

test('a member whose database is not mounted names the mount before any restore', async (t) => {
  const { member, put } = await backedUp(t, '');
  await put('key', 'kept');
  const [file, snap] = [join(tempDir('snapshot'), 'saved.db'), join(member.dataDir, 'member/snap')];
  await succeeds('quoinctl', [`--endpoints=${member.endpoint}`, 'snapshot', 'save', file]);
  await member.stop();
  // The log of a restored member does not reach back to the first write.
  rmSync(member.dataDir, { recursive: true });
  member.addFlags(`--restore-from=${file}`);
  await member.start();
  await member.stop();
  renameSync(snap, `${snap}-disk`);
  await assert.rejects(member.start(), /hidden below the mount point.*Only if the database is lost, restore/);
  rmSync(snap, { recursive: true });
  renameSync(`${snap}-disk`, snap);
  await member.start();
  assert.equal(await get(member), 'kept\n');
});
