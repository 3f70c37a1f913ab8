/** What root creates in the directories of a member that runs as another user. */
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { before, describe, test } from 'node:test';
import { connect } from '../../../src/programs/exports/client.ts';
import {
  eventually,
  MemberProcess,
  REPOSITORY_ROOT,
  runCommand,
  tempDir,
} from '../../support/harness/index.ts';

const [UID, GID] = [4321, 4322];
const UTL = join(REPOSITORY_ROOT, 'bin', 'quoinutl');

async function run(program: string, ...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await runCommand(program, args, { timeoutMs: 60_000 });
  assert.equal(code, 0, stderr);
  return stdout + stderr;
}

/** The owners of a directory and of everything in it. */
async function ownersIn(...dirs: string[]): Promise<string[]> {
  return [...new Set((await run('find', ...dirs, '-printf', '%U:%G\\n')).trim().split('\n'))];
}

async function assertUsers(...dirs: string[]): Promise<void> {
  assert.deepEqual(await ownersIn(...dirs), [`${UID}:${GID}`], await run('find', ...dirs, '-uid', '0'));
}

function usersDir(): string {
  const dir = tempDir('owner');
  fs.chownSync(dir, UID, GID);
  return dir;
}

describe('files of root', { skip: process.getuid?.() !== 0 && 'needs root' }, () => {
  const [served, archive] = [usersDir(), usersDir()];
  const snapshot = join(usersDir(), 'saved.db');
  before(async () => {
    const flags = ['--auto-defrag=false', '--peer-auto-tls', `--backup-url=file://${archive}/backup`];
    const member = await MemberProcess.launch('quoin', { dataDir: served, flags });
    await using client = connect({ endpoints: [member.endpoint] });
    await client.put('key', 'value');
    await client.rpc.maintenance.defragment({});
    // A file without free pages would not be replaced.
    for (let i = 0; i < 20; i++) await client.put('large', 'v'.repeat(200_000));
    const { revision } = (await client.rpc.kv.range({ key: Buffer.from('key') })).header!;
    await eventually(() =>
      run(UTL, 'restore', '--from', `file://${archive}/backup`, '--output', join(tempDir('trial'), 'db')),
    );
    await client.rpc.kv.compact({ revision, physical: true });
    await member.stop();
    await run(UTL, 'export', snapshot, '--data-dir', served);
  });

  async function clone(): Promise<string> {
    const dir = usersDir();
    await run('cp', '-a', `${served}/.`, dir);
    return dir;
  }

  test('a member that root runs keeps the owner, and other output is not given away', async () => {
    await assertUsers(served);
    assert.deepEqual(await ownersIn(snapshot, `${archive}/backup`), ['0:0']);
  });

  test('each command that changes a directory keeps its owner', async () => {
    const dir = await clone();
    fs.rmSync(join(dir, 'member/wal'), { recursive: true });
    fs.rmSync(join(dir, 'member/lock'));
    const change = async (...words: string[]): Promise<string> => {
      const output = await run(UTL, ...words, '--data-dir', dir);
      await assertUsers(dir);
      return output;
    };
    await change('truncate-log', '--no-log');
    assert.match(await change('defrag'), /"current-db-size-bytes-diff":-/);
    await change('copies', 'restore', /copy (\S+)\./.exec(await change('copies', 'set-aside'))![1]!);
    const exported = usersDir();
    await change('export-data-dir', exported);
    await assertUsers(exported);
    await change('export-data-dir', '--in-place');
  });

  test('the directories may be links, and the log may be on a shared volume', async () => {
    const [dir, disk, walDir] = [await clone(), usersDir(), tempDir('wal')];
    for (const name of ['member/snap', 'member/wal', 'member']) {
      const target = join(disk, name.replace('/', '-'));
      fs.renameSync(join(dir, name), target);
      fs.symlinkSync(target, join(dir, name));
      fs.lchownSync(join(dir, name), UID, GID);
    }
    await run(UTL, 'defrag', '--data-dir', dir);
    fs.chmodSync(walDir, 0o777);
    await run(UTL, 'truncate-log', '--no-log', '--data-dir', dir, '--wal-dir', walDir);
    await assertUsers(dir, disk, ...fs.readdirSync(walDir).map((name) => join(walDir, name)));
  });

  test('a restore keeps the owner of an existing directory, and names the command for a new one', async () => {
    for (const words of [
      ['snapshot', 'restore', snapshot],
      ['restore', '--from', `file://${archive}/backup`],
    ]) {
      const restore = (...flags: string[]) => run(UTL, ...words, '--data-dir', ...flags);
      const [existing, fresh, walDir] = [usersDir(), join(usersDir(), 'new'), join(usersDir(), 'wal')];
      assert.doesNotMatch(await restore(existing), /chown/);
      await assertUsers(existing);
      assert.ok((await restore(fresh)).includes(`chown -R USER:GROUP ${fresh}`));
      assert.ok(
        (await restore(usersDir(), '--wal-dir', walDir)).includes(`chown -R ${UID}:${GID} ${walDir}`),
      );
      assert.deepEqual(await ownersIn(fresh, walDir), ['0:0']);
    }
  });

  test('a file behind a leftover link is neither changed nor given away', async () => {
    const [dir, outside] = [await clone(), join(tempDir('outside'), 'file')];
    fs.writeFileSync(outside, 'kept');
    for (const folder of ['member', 'member/snap'])
      for (const name of ['db.copy', 'db.copy-lock', 'db-lock']) {
        fs.rmSync(join(dir, folder, name), { force: true });
        fs.symlinkSync(outside, join(dir, folder, name));
      }
    await run(UTL, 'defrag', '--data-dir', dir);
    assert.deepEqual([fs.readFileSync(outside, 'utf8'), fs.statSync(outside).uid], ['kept', 0]);
  });

  test('root keeps its files if it could not open those of another user', async () => {
    const dir = usersDir();
    fs.chmodSync(dir, 0o777);
    const limited = ['--bounding-set=-dac_override,-dac_read_search', '--inh-caps=-all', UTL];
    const own = join(tempDir('own'), 'saved.db');
    fs.copyFileSync(snapshot, own);
    await run('setpriv', ...limited, 'snapshot', 'restore', own, '--data-dir', dir);
    assert.deepEqual(await ownersIn(join(dir, 'member')), ['0:0']);
  });

  test('if the owner cannot be changed, the command warns once and succeeds', async () => {
    const output = await run('setpriv', '--bounding-set=-chown', UTL, 'defrag', '--data-dir', await clone());
    assert.equal(output.match(/cannot give new files the owner/g)?.length, 1, output);
  });
});
