/** The mirror, an export, an import and an undo copy whatever the cluster can store, and the tools warn before they lose something. */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Prng } from '../../../src/base/stdx/index.ts';
import { connect } from '../../../src/programs/exports/client.ts';
import {
  eventually,
  MemberProcess,
  type Program,
  REPOSITORY_ROOT,
  runCommand,
  skipWithoutServer,
  tempDir,
} from '../../support/harness/index.ts';
import { QUOINCTL, Running } from './running.ts';

const SEED = Number(process.env['QUOIN_SEED'] ?? 1);
const SMALL_LIMITS = ['--max-request-bytes=60000', '--max-txn-ops=10'];
const ALL = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };

async function launch(t: TestContext, program: Program = 'quoin', flags: string[] = []) {
  const member = await MemberProcess.launch(program, { flags });
  const client = connect(member.endpoint);
  t.after(() => Promise.all([client.close(), member.kill9()]));
  const { kv } = client.rpc;
  const ctl = (words: string[], input = '') =>
    runCommand(QUOINCTL, [`--endpoints=${member.endpoint}`, ...words], { input });
  const put = (key: string, value: string | Buffer) =>
    kv.put({ key: Buffer.from(key), value: Buffer.from(value) });
  const state = async () =>
    (await kv.range(ALL)).kvs.map(
      ({ key, value }) => `${Buffer.from(key)} ${createHash('md5').update(value).digest('hex')}`,
    );
  return { member, kv, ctl, put, state };
}

type Store = Awaited<ReturnType<typeof launch>>;

function mirror(t: TestContext, from: Store, to: Store, ...flags: string[]): Running {
  const running = new Running(from.member, 'make-mirror', ...flags, to.member.endpoint);
  t.after(() => running.stop('SIGKILL'));
  return running;
}

/** The longest value that a put of a key of six bytes can have. */
async function largestValueBytes({ put, kv }: Store, limit: number): Promise<number> {
  let [low, high] = [limit - 64, limit];
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    const fits = await put('k00000', Buffer.alloc(middle)).then(
      () => true,
      () => false,
    );
    [low, high] = fits ? [middle, high] : [low, middle - 1];
  }
  await kv.deleteRange(ALL);
  return low;
}

for (const program of ['quoin', 'etcd'] as const) {
  for (const [limit, flags] of [
    [60_000, SMALL_LIMITS],
    [1.5 * 2 ** 20, []],
  ] as const) {
    const skip = skipWithoutServer(program);
    test(`all values up to ${limit} bytes reach ${program} (QUOIN_SEED=${SEED})`, { skip }, async (t) => {
      const prng = new Prng(SEED);
      const [source, target] = await Promise.all([launch(t), launch(t, program, [...flags])]);
      const largest = Math.min(
        await largestValueBytes(target, limit),
        await largestValueBytes(source, 1.5 * 2 ** 20),
      );
      const fill = async (store: Store): Promise<void> => {
        const sizes = [
          0,
          largest,
          ...Array.from({ length: 150 }, () => prng.below(prng.chance(0.02) ? largest : 20_000)),
        ];
        for (const size of sizes)
          await store.put(`k${10_000 + prng.below(90_000)}`, Buffer.alloc(size, 97 + prng.below(26)));
      };
      const assertEqual = async () => assert.deepEqual(await target.state(), await source.state());
      await fill(source);
      const running = mirror(t, source, target);
      await eventually(assertEqual);
      await source.kv.deleteRange({ key: Buffer.from('k'), rangeEnd: Buffer.from('k9') });
      await fill(source);
      await eventually(assertEqual);
      await running.stop();
      const { header } = await target.kv.deleteRange(ALL);
      const undone = await target.ctl([
        'undo',
        '--prefix',
        '',
        '--all',
        `--to-revision=${header!.revision - 1}`,
        '--yes',
      ]);
      assert.equal(undone.code, 0, undone.stderr);
      await assertEqual();
      await target.kv.deleteRange(ALL);
      const importAll = async () =>
        target.ctl(['import', '-', '--yes'], (await source.ctl(['export'])).stdout);
      assert.match((await importAll()).stderr, /too large for the cluster.*Nothing was changed/);
      assert.deepEqual(await target.state(), []);
      for (const { key, value } of (await source.kv.range(ALL)).kvs)
        if (value.length > largest - 64) await source.kv.put({ key, value: value.subarray(0, largest - 64) });
      const imported = await importAll();
      assert.equal(imported.code, 0, imported.stderr);
      assert.equal(/smaller transactions/.test(imported.stderr), flags.length > 0);
      await assertEqual();
    });
  }
}

test('a mirror keeps a transaction whole, ends at a key that is too large, and resumes before it', async (t) => {
  const [source, target] = await Promise.all([
    launch(t, 'quoin', ['--max-txn-ops=300']),
    launch(t, 'quoin', ['--max-txn-ops=300', '--max-request-bytes=60000']),
  ]);
  const putAll = (sizes: number[]) =>
    source.kv.txn({
      success: sizes.map((size, i) => ({
        requestPut: { key: Buffer.from(`k${i}`), value: Buffer.alloc(size) },
      })),
    });
  await putAll(Array(200).fill(1));
  await putAll([2, 70_000]);
  const resumed = mirror(t, source, target, '--rev=2');
  assert.equal(await resumed.code, 1);
  assert.match(resumed.output, /--rev=3\.\n.*the key "k1" is too large/);
  assert.equal((await target.kv.range({ ...ALL, revision: 2 })).count, 200);
  const copying = mirror(t, source, target, '--keep');
  assert.equal(await copying.code, 1);
  assert.doesNotMatch(copying.output, /--rev/);
});

test('an empty --dest-prefix keeps the prefix, and a stopped mirror names its revision', async (t) => {
  const [source, target] = await Promise.all([launch(t), launch(t)]);
  await source.put('app/config', 'theirs');
  const running = mirror(t, source, target, '--prefix=app/', '--dest-prefix=');
  await eventually(async () => (await target.state()).length > 0);
  await source.ctl(['txn'], '\ndel app/ --from-key\nput app/config again\n\n\n');
  await eventually(async () => assert.deepEqual(await target.state(), await source.state()));
  assert.equal(await running.stop(), null);
  assert.match(running.output, /--no-dest-prefix.*\n.*--rev=[34]\./);
});

test('a restore without a bump warns, and a watch and a mirror notice it', async (t) => {
  const [source, target] = await Promise.all([launch(t), launch(t)]);
  const { member } = source;
  const file = join(tempDir('snapshot'), 'old.db');
  await source.put('key', 'old');
  await source.ctl(['snapshot', 'save', file]);
  const [watch, future] = ['--rev=1', '--rev=1000'].map((from) => new Running(member, 'watch', 'key', from));
  t.after(() => Promise.all([watch.stop(), future.stop()]));
  const mirroring = mirror(t, source, target);
  await watch.says('old');
  await member.kill9();
  await member.start();
  await source.put('key', 'new');
  await watch.says('new');
  await eventually(async () => assert.deepEqual(await target.state(), await source.state()));
  assert.doesNotMatch(future.output, /earlier revision/);
  await member.kill9();
  rmSync(member.dataDir, { recursive: true });
  const identity = member
    .flags()
    .filter((flag) => /^--(name|data-dir|initial-(cluster=|advertise))/.test(flag));
  const restored = await runCommand(join(REPOSITORY_ROOT, 'bin/quoinutl'), [
    'snapshot',
    'restore',
    file,
    '--bump-revision=0',
    ...identity,
  ]);
  assert.deepEqual([restored.code, restored.stdout], [0, '']);
  assert.match(restored.stderr, /watchers will miss changes.*--bump-revision.*--mark-compacted/);
  await member.start();
  for (const each of [watch, mirroring]) {
    assert.equal(await each.code, 1);
    assert.match(each.output, /earlier revision than before/);
  }
  assert.doesNotMatch(mirroring.output, /--rev=/);
  const resumed = mirror(t, source, target, '--rev=4');
  assert.equal(await resumed.code, 1);
  assert.match(resumed.output, /only copy.*\n.*earlier revision than before/);
});

test('a watch and a mirror with a password go on after the member has forgotten their tokens', async (t) => {
  const [source, target] = await Promise.all([launch(t, 'quoin', ['--bcrypt-cost=4']), launch(t)]);
  const { member, ctl } = source;
  const root = '--user=root:secret';
  for (const line of ['user add root:secret', 'auth enable']) await ctl(line.split(' '));
  const watch = new Running(member, root, 'watch', 'key', '--rev=1');
  t.after(() => watch.stop());
  const mirroring = mirror(t, source, target, root);
  for (const value of ['before', 'after']) {
    const { revision } = (await target.kv.range(ALL)).header!;
    assert.equal((await ctl([root, 'put', 'key', value])).code, 0);
    await watch.says(value);
    await eventually(async () => (await target.kv.range(ALL)).header!.revision > revision, {
      details: () => mirroring.output,
    });
    if (value === 'after') break;
    await member.kill9();
    await member.start();
  }
});

test('a mirror refuses keys that the source lacks, until it is told to keep or to prune them', async (t) => {
  const [source, target] = await Promise.all([launch(t), launch(t)]);
  const keys = async () => (await target.state()).map((line) => line.split(' ')[0]).join(' ');
  for (const key of ['a/1', 'a/3']) await source.put(key, 'v');
  for (const key of ['b/', 'b/1', 'b/2', 'b/4', 'other']) await target.put(key, 'old');
  const before = await target.state();
  const range = ['--prefix=a/', '--dest-prefix=b/'];
  for (const [flags, error] of [
    [range, /has 3 keys that the source lacks.*export.*--keep.*--prune/],
    [[], /has 5 keys/],
    [['--prune'], /every key of the destination/],
    [['--prefix=a/', '--no-dest-prefix', '--prune'], /every key of the destination/],
    [['--prefix=lost/', '--dest-prefix=b/', '--prune'], /may have lost its data/],
    [[...range, '--prune', '--keep'], /choose one/],
    [[...range, '--prune', '--rev=2'], /--rev skips/],
  ] as const) {
    const { code, stderr } = await source.ctl(['make-mirror', ...flags, target.member.endpoint]);
    assert.notEqual(code, 0);
    assert.match(stderr, error);
  }
  const own = await source.ctl([
    'make-mirror',
    '--prefix=a/',
    '--dest-prefix=a',
    '--prune',
    source.member.endpoint,
  ]);
  assert.match(own.stderr, /would delete the source's keys/);
  assert.deepEqual(await target.state(), before);
  for (const [flag, expected] of [
    ['--rev=2', 'b/ b/1 b/2 b/3 b/4 other'],
    ['--keep', 'b/ b/1 b/2 b/3 b/4 other'],
    ['--prune', 'b/1 b/3 other'],
    ['--rev=0', 'b/1 b/3 other'],
  ]) {
    await target.kv.deleteRange({ key: Buffer.from('b/3') });
    const running = mirror(t, source, target, ...range, flag!);
    await eventually(async () => assert.equal(await keys(), expected, running.output));
    await running.stop();
  }
});

test('an empty key grants no range, and a range that release 0.7 granted for it can be revoked', async (t) => {
  const { ctl, member } = await launch(t);
  await using client = connect(member.endpoint);
  const { auth } = client.rpc;
  const ends = async () =>
    (await auth.roleGet({ role: 'r' })).perm.map(({ rangeEnd }) => Buffer.from(rangeEnd).toString());
  await auth.roleAdd({ name: 'r' });
  assert.match(
    (await ctl(['role', 'grant-permission', 'r', 'write', '', 'z'])).stderr,
    /the key is empty, but the range has an end/,
  );
  assert.deepEqual(await ends(), []);
  await auth.roleGrantPermission({ name: 'r', perm: { key: Uint8Array.of(0) } });
  await auth.roleGrantPermission({ name: 'r', perm: { key: Uint8Array.of(0), rangeEnd: Buffer.from('z') } });
  for (const left of [[''], []]) {
    await ctl(['role', 'revoke-permission', 'r', '', 'z']);
    assert.deepEqual(await ends(), left);
  }
});
