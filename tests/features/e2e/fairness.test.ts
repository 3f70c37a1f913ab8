/** Fair shares and rate limits on real members. `npm run test:long -- overload` puts them under load. */
import assert from 'node:assert/strict';
import { describe, type TestContext, test } from 'node:test';
import { encodeUtf8 } from '../../../src/base/stdx/index.ts';
import { callUnary, encodePut, PUT_PATH, parseEndpoint } from '../../../src/clients/bench/index.ts';
import { connectForLoad } from '../../../src/programs/cmd/bench-connect.ts';
import { connect } from '../../../src/programs/exports/client.ts';
import { postJson } from '../../support/harness/clients/gateway.ts';
import {
  ClusterProcess,
  eventually,
  MemberProcess,
  RawClient,
  REPOSITORY_ROOT,
  runCommand,
  skipWithoutServer,
} from '../../support/harness/index.ts';

const TOO_MANY = 'etcdserver: too many requests';
const ctl = (member: MemberProcess, ...words: string[]) =>
  runCommand(`${REPOSITORY_ROOT}/bin/quoinctl`, [`--endpoints=${member.endpoint}`, ...words], {
    timeoutMs: 60_000,
  });

async function launch(t: TestContext, ...flags: string[]): Promise<MemberProcess> {
  const member = await MemberProcess.launch('quoin', { flags: ['--bcrypt-cost=4', ...flags] });
  t.after(() => member.kill9());
  return member;
}

/** Sends the puts at once on one connection, and counts their outcomes. */
async function putAll(member: MemberProcess, count: number, key: string, valueBytes: number) {
  const connection = await connectForLoad(parseEndpoint(member.endpoint)!);
  const request = encodePut(encodeUtf8(key), new Uint8Array(valueBytes));
  const outcomes: Record<string, number> = {};
  const put = async (): Promise<void> => {
    const outcome = await callUnary(connection, PUT_PATH, request, undefined, 60_000).then(
      () => 'ok',
      ({ message }: Error) => message,
    );
    outcomes[outcome] = (outcomes[outcome] ?? 0) + 1;
  };
  await Promise.all(Array.from({ length: count }, put));
  connection.close();
  return outcomes;
}

describe('fair shares', { skip: skipWithoutServer('quoin') }, () => {
  test('a single client that sends far more than may be in progress is slowed down, and not refused', async (t) => {
    assert.deepEqual(await putAll(await launch(t), 6000, 'k', 10_000), { ok: 6000 });
  });

  test('top names the heaviest client first', async (t) => {
    const member = await launch(t);
    const [heavy, light] = [connect(member.endpoint), connect(member.endpoint)];
    t.after(() => Promise.all([heavy.close(), light.close()]));
    let isOver = false;
    const writing = (async () => {
      while (!isOver)
        await Promise.all([light.put('a', 'b'), ...Array.from({ length: 20 }, () => heavy.put('a', 'b'))]);
    })();
    const { stdout } = await ctl(
      member,
      'top',
      '--once',
      '--interval=500ms',
      '--prefixes=false',
      '-w',
      'json',
    );
    const table = await ctl(member, 'top', '--once', '--interval=500ms', '--prefixes=false');
    isOver = true;
    await writing;
    const [first, second] = JSON.parse(stdout).clients;
    assert.ok(first.perSecond > 5 * second.perSecond && first.loadPart > second.loadPart, stdout);
    assert.match(table.stdout, new RegExp(`^CLIENT +USER +LOAD.*\\n${first.address} `, 'm'));
  });

  test('writes that wait without a leader do not block serializable reads, and end with errors', async (t) => {
    const cluster = await ClusterProcess.launch('quoin', {
      size: 2,
      flags: ['--election-timeout=500', '--heartbeat-interval=50'],
    });
    t.after(() => cluster.stop());
    const [member, other] = cluster.members as [MemberProcess, MemberProcess];
    await other.kill9();
    await eventually(async () => assert.equal((await cluster.status(member))?.leader, 0n));
    // Our own client would be sent to another member instead of waiting.
    const client = new RawClient(member.endpoint);
    t.after(() => client.close());
    const request = encodePut(encodeUtf8('k'), new Uint8Array(10_000));
    const writing = Array.from({ length: 1800 }, () => client.unary(PUT_PATH, request, {}, 60_000));
    assert.equal((await ctl(member, 'get', 'k', '--consistency=s')).code, 0);
    // The first error is for writes that were proposed, and the second for those that waited at the gate.
    for (const { message } of await Promise.all(writing))
      assert.match(message, /^(context deadline exceeded|etcdserver: request timed out)$/);
    await other.start();
    await eventually(async () => assert.deepEqual(await putAll(member, 3, 'k', 10_000), { ok: 3 }));
  });

  test('the limit of a prefix holds for gRPC and JSON, and leaves other keys alone', async (t) => {
    const member = await launch(t, '--prefix-rate-limits=/slow/=0.01');
    assert.deepEqual(await putAll(member, 10, '/slow/a', 1), { ok: 1, [TOO_MANY]: 9 });
    assert.deepEqual(await putAll(member, 10, '/fast/a', 1), { ok: 10 });
    const compare = [{ key: Buffer.from('/slow/b').toString('base64') }];
    assert.match(
      JSON.stringify(await postJson(member.clientUrl, '/v3/kv/txn', { compare })),
      /too many requests/,
    );
    const metrics = await (await fetch(`${member.clientUrl}/metrics`)).text();
    assert.match(metrics, /^quoin_requests_refused_total 10$/m);
    assert.match(metrics, /^quoin_refusals_total\{reason="rate-limit"\} 10$/m);
    await eventually(() => assert.equal(member.log.match(/"reason":"rate-limit".*"remedy"/g)?.length, 1));
    assert.match((await ctl(member, 'doctor')).stdout, /refused 10 requests.*\(rate-limit\)/);
  });

  test('the limit of a user holds over all its connections, and only root sees the clients', async (t) => {
    const member = await launch(t, '--user-rate-limits=*=0.01,root=0', '--prefix-rate-limits=secret=0.01');
    for (const words of [
      'user add root:r',
      'user grant-role root root',
      'user add ann:a',
      'user add eve:e',
      'role add all',
      'role grant-permission all readwrite k',
      'user grant-role ann all',
      'auth enable',
    ])
      assert.equal((await ctl(member, ...words.split(' '))).code, 0, words);
    const puts = async (user: string) => (await ctl(member, `--user=${user}`, 'put', 'k', 'v')).code;
    assert.deepEqual([await puts('ann:a'), await puts('root:r'), await puts('root:r')], [0, 0, 0]);
    // The client retries until its deadline, and reports a timeout if that interrupts the last attempt.
    await eventually(async () => {
      const { stderr } = await ctl(member, '--user=ann:a', 'put', 'k', 'v');
      assert.match(stderr, /too many requests/);
    });
    assert.match((await ctl(member, '--user=eve:e', 'put', 'secret', 'v')).stderr, /permission denied/);
    assert.equal(
      (await ctl(member, '--user=root:r', 'put', 'secret', 'v')).code,
      0,
      'a denied put does not count',
    );
    const [root, ann] = [
      ['root', 'r'],
      ['ann', 'a'],
    ].map(([name, password]) => connect(member.endpoint, { user: { name: name!, password: password! } }));
    t.after(() => Promise.all([root!.close(), ann!.close()]));
    assert.ok(
      (await root!.rpc.inspection.clients()).clients.some(
        ({ user, refused }) => user === 'ann' && refused > 0,
      ),
    );
    await assert.rejects(ann!.rpc.inspection.clients(), { reason: 'PERMISSION_DENIED' });
  });

  test('a malformed limit prevents the start', async () => {
    for (const limit of ['ann', 'ann=-1', '=5', 'ann=1,ann=2']) {
      const { code, stderr } = await runCommand(
        `${REPOSITORY_ROOT}/bin/quoin`,
        [`--user-rate-limits=${limit}`],
        { timeoutMs: 60_000 },
      );
      assert.deepEqual(
        [code, /--user-rate-limits: .* is (not of the form USER=RATE|given twice)/.test(stderr)],
        [1, true],
        stderr,
      );
    }
  });
});
