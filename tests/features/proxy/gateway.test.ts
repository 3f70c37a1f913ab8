/** `quoin gateway` before three members: clients know one address, and members may come and go behind it. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import {
  ClusterProcess,
  eventually,
  findServer,
  freePort,
  httpGet,
  programUnderTest,
  put,
  RawClient,
  runCommand,
  skipWithoutServer,
} from '../../support/harness/index.ts';
import { ProxyProcess } from './proxy-process.ts';

describe('quoin gateway', { skip: skipWithoutServer(programUnderTest()) }, () => {
  let cluster: ClusterProcess;
  let gateway: ProxyProcess;
  before(async () => {
    cluster = await ClusterProcess.launch(programUnderTest());
    gateway = await ProxyProcess.launch('gateway', [
      `--endpoints=http://${cluster.endpoints}`,
      '--retry-delay=1s',
    ]);
  });
  after(async () => {
    if (gateway.isRunning) await gateway.stop('SIGKILL');
    await cluster.stop();
  });

  test('gRPC and HTTP pass', async () => {
    const client = new RawClient(gateway.endpoint);
    assert.ok((await put(client, 'key', 'x'.repeat(1_000_000))) > 1);
    client.close();
    assert.equal((await httpGet(`http://${gateway.endpoint}/health`)).status, 200);
  });

  test('a member that is gone is passed over, and used again when it is back', async () => {
    const [first] = cluster.members;
    await first!.kill9();
    await cluster.leader();
    for (let i = 0; i < 6; i++) {
      const client = new RawClient(gateway.endpoint);
      await put(client, 'key', String(i));
      client.close();
    }
    assert.match(gateway.log, new RegExp(`deactivated endpoint.*${first!.endpoint}`));
    await first!.start();
    await eventually(() => assert.match(gateway.log, new RegExp(`"activated".*${first!.endpoint}`)));
  });

  test('SIGTERM stops it', async () => {
    assert.equal(await gateway.stop(), 'SIGTERM');
  });
});

describe("quoin gateway's command line", () => {
  const run = (...words: string[]) => runCommand(findServer('quoin')!, ['gateway', ...words]);

  test('--help has each flag with an example', async () => {
    const { code, stdout } = await run('start', '--help');
    assert.equal(code, 0);
    for (const name of ['endpoints', 'listen-addr', 'retry-delay', 'discovery-srv', 'trusted-ca-file']) {
      assert.match(stdout, new RegExp(`^ {2}--${name}\\b.*\\n.*Example: --${name}`, 'm'));
    }
  });

  for (const [words, message] of [
    [['start', '--nope'], 'unknown flag: --nope'],
    [['start', '--retry-delay=5'], 'invalid argument "5" for "--retry-delay" flag: time: missing unit'],
    [['start', '--endpoints=foo'], 'error parsing endpoint "foo"'],
    [['start', '--listen-addr=foo'], 'failed to validate listen address: foo'],
    [['stop'], 'unknown command "stop"'],
  ] as const) {
    test(`${words.join(' ')} is refused`, async () => {
      const { code, stderr } = await run(...words);
      assert.equal(code, 1);
      assert.ok(stderr.includes(message), stderr);
    });
  }

  test('it does not forward to itself', async () => {
    const own = `127.0.0.1:${await freePort()}`;
    const { code, stderr } = await run('start', `--listen-addr=${own}`, `--endpoints=${own}`);
    assert.equal(code, 1);
    assert.match(stderr, /should not resolve to the gateway listen addr/);
  });
});
