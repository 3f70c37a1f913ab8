/** `quoinctl export` and `import`, against Quoin and etcd. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { connect } from '../../../src/programs/exports/client.ts';
import {
  MemberProcess,
  REPOSITORY_ROOT,
  runCommand,
  skipWithoutServer,
  tempDir,
} from '../../support/harness/index.ts';

for (const program of ['quoin', 'etcd'] as const) {
  test(`keys and leases survive an export and an import on ${program}`, {
    skip: skipWithoutServer(program),
  }, async (t) => {
    const member = await MemberProcess.launch(program);
    t.after(() => member.kill9());
    await using client = connect(member.endpoint);
    const { kv, lease } = client.rpc;
    const ctl = (line: string, input = '') =>
      runCommand(`${REPOSITORY_ROOT}/bin/quoinctl`, [`--endpoints=${member.endpoint}`, ...line.split(' ')], {
        input,
      });
    const all = { key: Buffer.from('/'), rangeEnd: Buffer.from('0') };
    const state = async () =>
      (await kv.range(all)).kvs.map(({ key, value, lease }) => [[...key], [...value], lease]);
    const { id } = await lease.grant({ ttl: 600 });
    await Promise.all(
      Array.from({ length: 256 }, (_, byte) =>
        kv.put({ key: Buffer.from([0x2f, byte]), value: Buffer.from([byte]) }),
      ),
    );
    await kv.put({ key: Buffer.from('/lock'), value: Buffer.from('me'), lease: id });
    const before = await state();
    const files = await Promise.all(
      ['export /', 'export --format=base64', 'get / --prefix -w json'].map((line) => ctl(line)),
    );
    for (const { stdout } of files) {
      await kv.deleteRange(all);
      assert.match(
        (await ctl('import - --yes', stdout)).stdout,
        /257 to create.*3 transactions.*Imported 257 keys/s,
      );
      assert.deepEqual(await state(), before);
    }

    const path = join(tempDir('import'), 'keys.json');
    writeFileSync(path, files[0]!.stdout);
    await lease.revoke({ id });
    await client.put('/a', 'other');
    const declined = await ctl(`import ${path}`, 'n\n');
    assert.match(
      declined.stdout,
      /^change "\/a": "other" -> "a"\nskip "\/lock": its lease has ended\n0 to create, 1 to change, 255 equal/,
    );
    assert.deepEqual([declined.code, (await client.get('/a'))?.value], [1, 'other']);
    await ctl(`import ${path}`, 'y\n');
    assert.deepEqual([(await client.get('/a'))?.value, await client.get('/lock')], ['a', undefined]);
    await ctl(`import ${path} --yes --gone-leases=detach`);
    assert.equal((await client.get('/lock'))?.value, 'me');

    const long = (end: string) => `${'x'.repeat(500)}${end}`;
    const { revision } = await client.put('/long', long('old'));
    const edited = JSON.stringify({ keys: [{ key: '/long', value: long('new') }] });
    assert.match((await ctl('import - --yes', edited)).stdout, /xold".* -> .*xnew"/);
    assert.match((await ctl(`undo /long --to-revision=${revision} --dry-run`)).stdout, /xnew".* -> .*xold"/);

    const refused = await ctl('import - --yes', (await ctl('get / --prefix --keys-only -w json')).stdout);
    assert.match(refused.stderr, /^Error: -: line 1, column \d+: No key has a value/);
  });
}

test('an import writes below another prefix, and never guesses the old one', async (t) => {
  const member = await MemberProcess.launch('quoin');
  t.after(() => member.kill9());
  await using client = connect(member.endpoint);
  const input = JSON.stringify({ keys: ['/src/a/x', '/src/a/y'].map((key) => ({ key, value: key })) });
  const ctl = (...words: string[]) =>
    runCommand(
      `${REPOSITORY_ROOT}/bin/quoinctl`,
      [`--endpoints=${member.endpoint}`, 'import', '-', '--yes', ...words],
      { input },
    );
  assert.match((await ctl('--dest-prefix=/dst/')).stderr, /needs the prefix that it replaces.*"\/src\/a\/"/);
  assert.match((await ctl('/src/')).stderr, /with --dest-prefix also the prefix/);
  assert.match((await ctl('/src/a/x', '--dest-prefix=/dst/')).stderr, /"\/src\/a\/y" does not begin with/);
  assert.match((await ctl('/src/', '--dest-prefix=')).stderr, /--dest-prefix is empty.*--no-dest-prefix/);
  assert.match((await ctl('/src/', '--dest-prefix=/dst/', '--no-dest-prefix')).stderr, /choose one/);
  assert.deepEqual(await client.keys(), []);
  assert.match((await ctl('/src/', '--dest-prefix=/dst/')).stdout, /^create "\/dst\/a\/x"/);
  await ctl('/src/a/', '--no-dest-prefix');
  assert.deepEqual(await client.keys(), ['/dst/a/x', '/dst/a/y', 'x', 'y']);
});
