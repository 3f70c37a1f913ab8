/** `quoinctl undo` for one mistake, with things happening while it plans and while it waits at its prompt. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { planUndo } from '../../../src/admin/undo/index.ts';
import { type Rpcs, rangeOfPrefix } from '../../../src/clients/client/index.ts';
import type { Call } from '../../../src/programs/ctl/command.ts';
import { withPast } from '../../../src/programs/ctl/undo/pasts.ts';
import { StepProgress } from '../../../src/programs/tool/step-progress.ts';
import {
  eventually,
  MemberProcess,
  REPOSITORY_ROOT,
  skipWithoutServer,
  tempDir,
} from '../../support/harness/index.ts';
import {
  archiveAt,
  archived,
  backedUp,
  bytes,
  clientOf,
  enableAuth,
  fails,
  succeeds,
  text,
  tool,
} from './support.ts';

const APP = rangeOfPrefix(bytes('app/'));
const TIME = String.raw`(\d{4}-\S+Z)\.`;

const read = async (rpc: Rpcs): Promise<string[]> =>
  (await rpc.kv.range(APP)).kvs.map((kv) => `${text(kv.key)}=${text(kv.value)}`);
const removeAll = async (rpc: Rpcs): Promise<number> => (await rpc.kv.deleteRange(APP)).header!.revision;

/** Runs `meanwhile` while the command waits at its prompt, and then answers yes. */
async function atPrompt(t: TestContext, args: readonly string[], meanwhile: () => Promise<unknown>) {
  const child = spawn(join(REPOSITORY_ROOT, 'bin/quoinctl'), args);
  t.after(() => child.kill('SIGKILL'));
  const closed = once(child, 'close');
  const output = { stdout: '', stderr: '' };
  for (const name of ['stdout', 'stderr'] as const)
    child[name].on('data', (piece) => (output[name] += piece));
  await eventually(() => assert.match(output.stderr, /\[y\/N\]/));
  await meanwhile();
  child.stdin.end('y\n');
  return { code: (await closed)[0], ...output };
}

async function start(t: TestContext) {
  const folder = tempDir('archive');
  const started = await backedUp(t, folder);
  await archived(await archiveAt(folder), 1);
  return { ...started, folder, undo: ['undo', `--endpoints=${started.member.endpoint}`] };
}

test('wrong arguments are refused', async (t) => {
  const { undo } = await start(t);
  const wrong: [RegExp, ...string[]][] = [
    [/--revision and --to-revision cannot/, 'key', '--revision=5', '--to-revision=4'],
    [/--revision and --to-time cannot/, 'key', '--revision=5', '--to-time=1m ago'],
    [/needs --to-time or --to-revision, or --revision/, 'key', '--only-deleted'],
    [/needs a key/, '--to-revision=4', '--only-deleted'],
    [/needs a key/, '--prefix', '--revision=5'],
    [/must be one revision/, '--revision=5', '--revision=7'],
    ...['', '0', '7-5', '5-'].map((span): [RegExp, string] => [/must be one revision/, `--revision=${span}`]),
  ];
  for (const [message, ...args] of wrong) {
    assert.equal((await fails(message, 'quoinctl', [...undo, ...args])).code, 128);
  }
});

test('a key that changed since stops the command, unless it may be skipped', async (t) => {
  const { rpc, put, undo } = await start(t);
  for (const key of ['app/1', 'app/2', 'app/3']) await put(key, 'old');
  const revert = [...undo, `--revision=${await removeAll(rpc)}`];
  await put('app/1', 'theirs');
  const refused = await fails(
    /"app\/1" has changed since the revisions that you want to undo.*--skip-changed/,
    'quoinctl',
    [...revert, '-y'],
  );
  assert.match(refused.stdout, /^conflict "app\/1": it was written since, at revision 6\n/);
  assert.deepEqual(await read(rpc), ['app/1=theirs']);
  const { stdout, stderr } = await atPrompt(t, [...revert, '--skip-changed'], () => put('app/2', 'theirs'));
  assert.match(
    stdout,
    /^skip "app\/1".*\nTaking back revision 5: 2 to create.*\nskip "app\/2": it changed after/s,
  );
  assert.match(stdout, /\nDone at revision 8\. To take it back, undo with --revision 8\.\n$/);
  assert.match(stderr, new RegExp(`^The state of revision 4 is from about ${TIME}\n`));
  assert.deepEqual(await read(rpc), ['app/1=theirs', 'app/2=theirs', 'app/3=old']);
  await fails(/revision 9 is in the future/, 'quoinctl', [...undo, '--revision=8-9']);
  assert.equal(
    await succeeds('quoinctl', [...undo, '--revision=1']),
    'Taking back revision 1: nothing to change.\n',
  );
});

test('a rewind that meets a writer names the flags that help, and they do', async (t) => {
  const { rpc, put, undo } = await start(t);
  await put('app/beat', '0');
  const rewind = [...undo, '--prefix', 'app/', `--to-revision=${await put('app/key', 'old')}`];
  await removeAll(rpc);
  await put('app/beat', '1');
  await put('app/new', 'new');
  const stopped = await atPrompt(t, rewind, () => put('app/beat', '2'));
  assert.equal(stopped.code, 1);
  assert.match(
    stopped.stderr,
    /"app\/beat" changed after the preview.*--skip-changed.*--revision.*--only-deleted/s,
  );
  assert.equal((await atPrompt(t, [...rewind, '--only-deleted'], () => put('app/beat', '3'))).code, 0);
  assert.deepEqual(await read(rpc), ['app/beat=3', 'app/key=old', 'app/new=new']);
  const skipping = await atPrompt(t, [...rewind, '--skip-changed'], () => put('app/beat', '4'));
  assert.equal(skipping.code, 0);
  // A rewind as the way back would overwrite the key that was skipped.
  assert.match(skipping.stdout, /To take it back, undo with --revision \d+\.\n$/);
  assert.deepEqual(await read(rpc), ['app/beat=4', 'app/key=old']);
});

test('a user with one prefix takes back a compacted mistake of many binary keys', async (t) => {
  const { member, rpc, put, folder, undo } = await start(t);
  const { id } = await rpc.lease.grant({ ttl: 600 });
  const keyOf = (n: number): Uint8Array => Buffer.concat([bytes('app/'), Uint8Array.of(255, n)]);
  const startedAt = Date.now();
  await Promise.all(
    Array.from({ length: 150 }, (_, n) =>
      rpc.kv.put({ key: keyOf(n), value: keyOf(n), lease: n % 2 ? id : 0n }),
    ),
  );
  const contents = async (of: Rpcs) =>
    (await of.kv.range({ key: keyOf(0), rangeEnd: keyOf(255) })).kvs.map(({ key, value, lease }) => [
      key,
      value,
      lease,
    ]);
  const before = await contents(rpc);
  const mistake = await removeAll(rpc);
  await archived(await archiveAt(folder), mistake);
  const archivedAt = Date.now();
  await put('app/new', 'new');
  await rpc.kv.compact({ revision: await put('other') });
  await rpc.auth.roleAdd({ name: 'app' });
  await rpc.auth.roleGrantPermission({ name: 'app', perm: { permType: 2, ...APP } });
  await rpc.auth.userAdd({ name: 'app', password: 'secret' });
  await rpc.auth.userGrantRole({ user: 'app', role: 'app' });
  await enableAuth(rpc, 'secret');
  const root = clientOf([member], 'secret');
  t.after(() => root.close());
  const revert = [...undo, '--user=app:secret', `--revision=${mistake}`];
  await fails(/permission denied/, 'quoinctl', [...revert, `--from=${folder}`]);
  await fails(/has been compacted: name the archive/, 'quoinctl', [...revert, '--prefix', 'app/']);
  const { code, stderr } = await atPrompt(
    t,
    [...revert, '--prefix', 'app/', `--from=${folder}`],
    async () => {
      const { header } = await root.rpc.kv.put({ key: bytes('app/new'), value: bytes('newer') });
      await root.rpc.kv.compact({ revision: header!.revision });
    },
  );
  assert.equal(code, 0, stderr);
  const time = Date.parse(
    new RegExp(`The state of revision ${mistake - 1} is from ${TIME}`).exec(stderr)![1]!,
  );
  assert.ok(startedAt <= time && time <= archivedAt, stderr);
  assert.match(stderr, /Some later history is unavailable/);
  assert.deepEqual(await contents(root.rpc), before);
  assert.equal((await read(root.rpc))[0], 'app/new=newer');
});

test('a state that is compacted while it is read comes from the archive', async (t) => {
  const { rpc, put, folder } = await start(t);
  const revision = await put('app/key', 'old');
  const mistake = await removeAll(rpc);
  await archived(await archiveAt(folder), mistake);
  const call = {
    terminal: { environment: { ETCD_BACKUP_URL: folder } },
    isGiven: () => false,
    text: () => '',
  };
  const sources = { call: call as unknown as Call, rpc, range: APP, progress: new StepProgress() };
  let runs = 0;
  const plan = await withPast(sources, { kind: 'revision', revision }, async (past) => {
    if (runs++ === 0) await rpc.kv.compact({ revision: mistake });
    return planUndo(rpc, APP, past, { goneLeases: 'skip' });
  });
  assert.deepEqual([runs, plan.changes.map(({ past }) => text(past!.value))], [2, ['old']]);
});

test('against etcd the command works without a time', { skip: skipWithoutServer('etcd') }, async (t) => {
  const member = await MemberProcess.launch('etcd');
  const client = clientOf([member]);
  t.after(async () => {
    client.close();
    await member.kill9();
  });
  await client.rpc.kv.put({ key: bytes('app/key'), value: bytes('old') });
  const args = [
    'undo',
    `--endpoints=${member.endpoint}`,
    `--revision=${await removeAll(client.rpc)}`,
    '--yes',
  ];
  const { code, stderr } = await tool('quoinctl', args);
  assert.deepEqual([code, stderr, await read(client.rpc)], [0, '', ['app/key=old']]);
});
