/** Commands and flags that came after etcdctl 3.5, of which no answers are kept. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { GLOBAL_FLAGS } from '../../../src/programs/ctl/global-flags.ts';
import { connect } from '../../../src/programs/exports/client.ts';
import { type RunningServer, startServer } from '../../../src/programs/exports/server.ts';
import { eventually, tempDir } from '../../support/harness/index.ts';
import type { Outcome } from './mask.ts';
import { runQuoinctl } from './runners.ts';

function run({ endpoints }: RunningServer, line: string): Promise<Outcome> {
  const env = { ETCDCTL_ENDPOINTS: endpoints.join(), ETCDCTL_COMMAND_TIMEOUT: '60s' };
  return runQuoinctl(line.split(' '), { input: '', env });
}

test('get --stream prints the same as get, also above the limit of one response', async () => {
  await using server = await startServer({ memory: true });
  for (let i = 0; i < 10; i++) await run(server, `put k${i} ${'v'.repeat(40_000)}`);
  for (const flags of ['-w json', '-w fields --limit=7', '-w fields --count-only', '--rev=99']) {
    const line = `get --prefix k ${flags}`;
    assert.deepEqual(await run(server, `${line} --stream --max-recv-bytes=200000`), await run(server, line));
  }
  const whole = await run(server, 'get --prefix k --max-recv-bytes=200000');
  assert.match(whole.stderr, /received message larger than max \(\d+ vs\. 200000\)/);
});

test('get by bounds of revisions', async () => {
  await using server = await startServer({ memory: true });
  for (const key of ['a', 'b', 'c', 'a']) await run(server, `put ${key} ${key}`);
  const get = (flags: string): Promise<Outcome> => run(server, `get a z --print-value-only ${flags}`);
  assert.equal((await get('--min-mod-rev=4')).stdout, 'a\nc\n');
  assert.equal((await get('--min-create-rev=3 --max-create-rev=3')).stdout, 'b\n');
  assert.equal((await get('--min-mod-rev=4 --max-mod-rev=3')).code, 4);
});

test('--max-request-bytes keeps a larger request from being sent', async () => {
  await using server = await startServer({ memory: true });
  assert.equal((await run(server, 'put k 12345 --max-request-bytes=10')).code, 0);
  const { stderr } = await run(server, 'put k 123456 --max-request-bytes=10');
  assert.equal(stderr, 'Error: trying to send message larger than max (11 vs. 10)\n');
  assert.equal((await run(server, 'get k')).stdout, 'k\n12345\n');
});

test('--auth-jwt-token replaces a login, and --debug shows no secret', async () => {
  await using server = await startServer({ memory: true, flags: { 'bcrypt-cost': 4 } });
  await using client = connect(server.endpoints);
  for (const line of ['user add root:secret', 'auth enable']) await run(server, line);
  const { token } = await client.rpc.auth.authenticate({ name: 'root', password: 'secret' });
  for (const flag of [`--auth-jwt-token=${token}`, '--user=root:secret']) {
    const { stdout, stderr } = await run(server, `put k v --debug ${flag}`);
    assert.equal(stdout, 'OK\n');
    assert.ok(!stderr.includes(token) && !stderr.includes('secret'), stderr);
  }
  assert.match((await run(server, 'put k v --auth-jwt-token=other')).stderr, /invalid auth token/);
});

test('downgrade validate, enable and cancel, but not while the version would rise again', async () => {
  const dataDir = tempDir('downgrade');
  {
    await using raised = await startServer({ dataDir, flags: { 'peer-version': '3.6' } });
    await eventually(async () =>
      assert.match((await run(raised, 'downgrade validate 3.5')).stderr, /rise again/),
    );
    assert.match((await run(raised, 'downgrade enable 3.5')).stderr, /without --peer-version/);
  }
  await using server = await startServer({ dataDir });
  const isValid = async (): Promise<boolean> => (await run(server, 'downgrade validate 3.5')).code === 0;
  assert.equal(await isValid(), true);
  assert.equal((await run(server, 'downgrade enable')).code, 128);
  assert.match(
    (await run(server, 'downgrade enable 3.5')).stdout,
    /^Downgrade enable success, cluster version 3/,
  );
  assert.equal(await isValid(), false);
  assert.match((await run(server, 'downgrade cancel')).stdout, /^Downgrade cancel success/);
  await eventually(isValid, { details: () => 'the downgrade to end' });
});

test('options', async () => {
  const { stdout } = await runQuoinctl(['options'], { input: '', env: {} });
  for (const { name } of GLOBAL_FLAGS) assert.ok(stdout.includes(`--${name} `), name);
});
