/** One process per data, whatever stands between the two that want it: what etcd's file locks hold, ours hold. */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, mkdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  type CommandResult,
  findServer,
  get,
  MemberProcess,
  put,
  RawClient,
  REPOSITORY_ROOT,
  removeDir,
  runCommand,
  skipWithoutServer,
  tempDir,
} from '../../support/harness/index.ts';
import { skipWithoutNamespaces } from './namespaces.ts';

const skip = skipWithoutServer('quoin');
const onLinux = skip || (process.platform === 'linux' ? false : 'abstract sockets are a thing of Linux');

/** Runs `check` beside a member that holds a put, which it must still hold afterwards, and take another. */
async function besideMember(
  options: { readonly dataDir?: string; readonly flags?: readonly string[] },
  check: (member: MemberProcess) => Promise<void>,
): Promise<void> {
  const member = await MemberProcess.launch('quoin', options);
  const client = new RawClient(member.endpoint);
  try {
    await put(client, 'a', '1');
    await check(member);
    assert.equal(await get(client, 'a'), '1');
    assert.equal(await put(client, 'a', '2'), 3);
  } finally {
    client.close();
    await member.stop('SIGKILL');
    removeDir(member.dataDir);
  }
}

/** Starts a second member, which must end by itself and say that `folder` is taken. */
async function expectRefused(second: MemberProcess, folder: string): Promise<void> {
  second.spawn();
  const exit = await second.waitExit();
  assert.equal(exit.code, 1, second.log);
  assert.ok(second.log.includes(`directory ${folder} is in use by another process`), second.log);
}

test('a second container on the volume is refused', { skip: skip || skipWithoutNamespaces('--net') }, () =>
  besideMember({}, async (member) => {
    const script = 'ip link set lo up; exec "$0" "$@"';
    const args = ['--net', 'sh', '-c', script, findServer('quoin')!, ...member.flags()];
    const second: CommandResult = await runCommand('unshare', args, { timeoutMs: 60_000 });
    assert.equal(second.code, 1, second.stderr);
    assert.match(second.stderr, /data directory .* is in use by another process \(pid \d+\)/);
  }),
);

test('two members are not given one log directory', { skip }, async () => {
  const walDir = join(tempDir('wal'), 'wal');
  const flags = [`--wal-dir=${walDir}`];
  await besideMember({ flags }, async () => {
    const second = await MemberProcess.prepare('quoin', { flags });
    await expectRefused(second, walDir);
  });
});

test('nor is one given the log below the data directory of the other', { skip }, () =>
  besideMember({}, async (member) => {
    const walDir = join(member.dataDir, 'member', 'wal');
    const second = await MemberProcess.prepare('quoin', { flags: [`--wal-dir=${walDir}`] });
    await expectRefused(second, walDir);
  }),
);

test('a path longer than the name of a socket is locked as well', { skip }, async () => {
  const dataDir = join(tempDir('long'), ...Array.from({ length: 6 }, () => 'folder-with-a-long-name'));
  mkdirSync(dataDir, { recursive: true, mode: 0o700 });
  await besideMember({ dataDir }, async () =>
    expectRefused(await MemberProcess.prepare('quoin', { dataDir }), dataDir),
  );
});

test('a member that takes the place of a killed one starts at once', { skip }, async () => {
  const member = await MemberProcess.launch('quoin');
  const client = new RawClient(member.endpoint);
  await put(client, 'a', '1');
  client.close();
  const { dataDir, clientPort, peerPort } = member;
  const killed = member.stop('SIGKILL');
  // The next process does not wait for the end of the first.
  const next = await MemberProcess.launch('quoin', { dataDir, clientPort, peerPort });
  await killed;
  const again = new RawClient(next.endpoint);
  assert.equal(await get(again, 'a'), '1');
  again.close();
  await next.stop('SIGKILL');
  removeDir(dataDir);
});

/** Holds only the socket, as a member does where files cannot be locked. */
function socketLock(dataDir: string): Promise<{ child: ChildProcess; isTaken: boolean }> {
  const { dev, ino } = statSync(dataDir, { bigint: true });
  const name = `\0quoin-data-dir:${dev}:${ino}`;
  const script = `
    const server = require('node:net').createServer();
    server.on('error', (error) => { console.log(error.code); process.exit(); });
    server.listen(${JSON.stringify(name.padEnd(108, '\0'))}, () => console.log('held'));`;
  const child = spawn(process.execPath, ['-e', script], { stdio: ['ignore', 'pipe', 'inherit'] });
  return new Promise((resolve) => {
    child.stdout.once('data', (text: Buffer) =>
      resolve({ child, isTaken: text.toString().startsWith('EADDRINUSE') }),
    );
  });
}

test('a member that holds only the socket keeps ours out, and is kept out', { skip: onLinux }, async (t) => {
  const dataDir = tempDir('socket');
  const first = await socketLock(dataDir);
  t.after(() => first.child.kill('SIGKILL'));
  assert.equal(first.isTaken, false);
  await expectRefused(await MemberProcess.prepare('quoin', { dataDir }), dataDir);
  first.child.kill('SIGKILL');
  await besideMember({ dataDir }, async () => {
    const second = await socketLock(dataDir);
    second.child.kill('SIGKILL');
    assert.equal(second.isTaken, true);
  });
});

test('a snapshot is not restored into a folder that a member has', { skip }, async () => {
  const walDir = join(tempDir('restore'), 'wal');
  await besideMember({ flags: [`--wal-dir=${walDir}`] }, async (member) => {
    const file = join(tempDir('restore'), 'none.db');
    const utl = join(REPOSITORY_ROOT, 'bin', 'quoinutl');
    const args = ['snapshot', 'restore', file, '--data-dir', member.dataDir];
    const { code, stderr } = await runCommand(utl, args);
    assert.equal(code, 1);
    assert.match(stderr, /data-dir .* not empty/);
    assert.ok(existsSync(join(member.dataDir, 'member', 'snap', 'db')));
  });
});
