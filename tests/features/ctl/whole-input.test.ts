/** quoinctl uses all of its input, or refuses it before it changes anything. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { CATALOG } from '../../../src/programs/ctl/catalog.ts';
import { type Client, connect } from '../../../src/programs/exports/client.ts';
import { MemberProcess, skipWithoutServer } from '../../support/harness/index.ts';
import { runAsEtcdctl, runQuoinctl } from './runners.ts';
import { Running } from './running.ts';

describe('the input of quoinctl', { skip: skipWithoutServer('quoin') }, () => {
  let member: MemberProcess;
  let client: Client;
  before(async () => {
    member = await MemberProcess.launch('quoin', { flags: ['--bcrypt-cost=4'] });
    client = connect(member.endpoint);
  });
  after(() => Promise.all([client.close(), member.stop()]));

  const ctl = (line: string, input = '', run = runQuoinctl) =>
    run([`--endpoints=${member.endpoint}`, '--command-timeout=30s', ...line.split(' ')], { input, env: {} });
  const revision = async () => (await client.list().withRevision()).revision;

  test('every command refuses one word more than its usage shows', { timeout: 60_000 }, async () => {
    for (const { path, load } of CATALOG) {
      // The further words of `lock` are a program.
      if (path[0] === 'lock') continue;
      const operands =
        (await load()).operands.replace(/\[--.*|\(.*|\[:password\]/, '').match(/<.*?>|\[.*?\]/g) ?? [];
      const words = [...operands.map((operand) => (operand.includes('read|') ? 'read' : '1')), 'surplus'];
      const { code, stderr } = await ctl([...path, ...words].join(' '));
      assert.ok(
        code !== 0 && /argument|not provided|shell| needs a /.test(stderr),
        `${path.join(' ')}: ${stderr}`,
      );
    }
    assert.equal((await ctl('watch -i key')).code, 128);
  });

  test('del needs --range for a range, except under the name etcdctl', async () => {
    for (const [line, run, output, error] of [
      ['del d0 d2', runQuoinctl, '', /^Error: .*Add --range/],
      ['del d0 d2 --range', runQuoinctl, '1\n', /^$/],
      ['del d0 d2', runAsEtcdctl, '1\n', /^Warning: .*--range/],
    ] as const) {
      await client.put('d1', 'v');
      const { stdout, stderr } = await ctl(line, '', run);
      assert.equal(stdout, output);
      assert.match(stderr, error);
    }
  });

  test('txn refuses input that it would not use, or that may have been cut off', async () => {
    const before = await revision();
    for (const [input, error] of [
      ['create("t") > "0"\n\n\nput t 1\n\nget t\n\n', /goes on after the third section/],
      ['\nput t 1\n\n\n\n\nx', /goes on after the third section/],
      ['ver("t") = "0" && ver("u") > "0"\n\nput t 1\n\n\n', /text follows the condition/],
      ['\nput t 1 2\n\n\n', /too many arguments/],
      ['\nput t 1\nget a b c\n\n\n', /too many arguments/],
      ['\nput t "1\n\n\n', /quote is not closed/],
      ['\ndel a z\n\n\n', /--range/],
      ['\nput t 1\n', /empty line/],
      ['\nput t 1\n\n', /empty line/],
      ['\nput t 1\n\nput t 2', /empty line/],
    ] as const) {
      const { code, stderr } = await ctl('txn', input);
      assert.notEqual(code, 0, input);
      assert.match(stderr, error);
    }
    assert.equal(await revision(), before);
  });

  test('txn accepts each complete ending, and does not wait for the input to be closed', async () => {
    for (const input of [
      '\nput t 1\n\nget t\n',
      '\nput t 1\n\n\n\n \r\n\n',
      '\ufeffver("t") > "0"\n\nput t 1\n\n\n',
    ])
      assert.equal((await ctl('txn', input)).stdout, 'SUCCESS\n\nOK\n', input);
    const open = new Running(member, 'txn');
    open.type('\nput t 2\n\n\n');
    assert.deepEqual([await open.code, open.output], [0, 'SUCCESS\n\nOK\n']);
  });

  test('a password is a whole line that is not empty, and a name without one keeps its colon', async () => {
    for (const line of [
      'user add e --interactive=false',
      'user add e:',
      'user add e --no-password --new-user-password=x',
    ])
      assert.equal((await ctl(line, '\n')).code, 128, line);
    assert.equal((await ctl('user add system:api --no-password')).stdout, 'User system:api created\n');
    await ctl('user add root --interactive=false', ' a long walk \r\n');
    await ctl('auth enable');
    assert.equal((await ctl('auth disable --user=root', 'a\n')).code, 2);
    assert.equal((await ctl('auth disable --user=root', ' a long walk \n')).code, 0);
  });
});
