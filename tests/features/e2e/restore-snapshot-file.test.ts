/** `--restore-from` with a snapshot file. */
import assert from 'node:assert/strict';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  eventually,
  type MemberProcess,
  REPOSITORY_ROOT,
  runCommand,
  tempDir,
} from '../../support/harness/index.ts';
import { ctl, logs, loseDisk, prepare, settled } from './autopilot-support.ts';

const valueAt = (member: MemberProcess): Promise<string> =>
  eventually(() => ctl(member, 'get', 'key', '--print-value-only'));

test('a cluster starts from a snapshot file, but not from a damaged one or beside its backup', async (t) => {
  const folder = tempDir('snapshot');
  const [file, backup] = [join(folder, 'saved.db'), `--backup-url=${folder}/archive`];
  const [source] = (await prepare(t, { size: 1, flags: [backup] })).members;
  await source.start();
  await ctl(source, 'put', 'key', 'saved');
  await ctl(source, 'snapshot', 'save', file);
  const list = ['backup', 'list', `--from=${folder}/archive`];
  const hasBackup = async (): Promise<void> =>
    assert.match((await runCommand(join(REPOSITORY_ROOT, 'bin/quoinutl'), list)).stdout, /\d{4}-\d\d-\d\dT/);
  await eventually(hasBackup, { pollMs: 500 });
  await loseDisk(source);
  source.addFlags(`--restore-from=${file}`);
  source.spawn();
  await logs(source, /--backup-url may be newer than/);

  const { members } = await prepare(t, { flags: ['--autopilot', `--restore-from=${file}`] });
  const [first, second] = members;
  const bytes = readFileSync(file);
  writeFileSync(file, bytes.subarray(0, -4096));
  first.spawn();
  await logs(first, /does not end with its hash/);
  await eventually(() => assert.ok(!first.isRunning));
  writeFileSync(file, bytes);
  for (const member of members) member.spawn();
  assert.equal(await valueAt(second), 'saved');

  // The flag stays, and the file may be gone.
  await ctl(first, 'put', 'key', 'newer');
  for (const change of [() => {}, () => rmSync(file)]) {
    await settled(members);
    await loseDisk(second);
    change();
    second.spawn();
    assert.equal(await valueAt(second), 'newer');
  }
});
