/** What scripts see that look at a member from outside. */
import assert from 'node:assert/strict';
import { copyFileSync, readFileSync, statSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  get,
  MemberProcess,
  put,
  RawClient,
  REPOSITORY_ROOT,
  runCommand,
  skipWithoutServer,
  tempDir,
} from '../../support/harness/index.ts';

test('a server that is started as etcd has that name, and its member/snap/db restores', {
  skip: skipWithoutServer('quoin'),
}, async (t) => {
  const folder = tempDir('as-etcd');
  const [program, copy, restored] = ['etcd', 'copy.db', 'restored'].map((name) => join(folder, name));
  symlinkSync(join(REPOSITORY_ROOT, 'bin/quoin'), program);
  const launch = async (dataDir: string) => {
    const member = await MemberProcess.launch('quoin', { dataDir, path: program });
    const client = new RawClient(member.endpoint);
    t.after(() => member.stop('SIGKILL').then(() => client.close()));
    return { member, client };
  };
  const { member, client } = await launch(join(folder, 'data'));
  if (process.platform === 'linux') {
    assert.equal(readFileSync(`/proc/${member.pid}/comm`, 'utf8'), 'etcd\n');
    const words = readFileSync(`/proc/${member.pid}/cmdline`, 'utf8').split('\0');
    assert.ok(words[0] === program && words.some((word) => word.startsWith('--data-dir')), `${words}`);
  }
  await put(client, 'a', '1');
  await member.stop('SIGTERM');
  copyFileSync(join(member.dataDir, 'member/snap/db'), copy);
  const words = ['snapshot', 'restore', copy, '--skip-hash-check', `--data-dir=${restored}`];
  const { code, stderr } = await runCommand(join(REPOSITORY_ROOT, 'bin/quoinutl'), words);
  assert.equal(code, 0, stderr);
  assert.ok(statSync(join(restored, 'member/snap/db')).size > 0);
  assert.equal(await get((await launch(restored)).client, 'a'), '1');
});
