/** A call never does more than was asked, and a wrong argument is reported at once. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { type Client, connect, EtcdError, json } from '../../../src/programs/exports/client.ts';
import { type SimulatedCluster, simulate } from '../../../src/programs/exports/testing.ts';

// biome-ignore lint/suspicious/noExplicitAny: these are the calls of programs without types
type Untyped = any;

let cluster: SimulatedCluster;
let client: Client;
before(async () => {
  cluster = await simulate(1, { seed: 1 });
  client = cluster.client();
});
after(() => cluster.close());

const REFUSED: readonly ((c: Untyped) => unknown)[] = [
  (c) => c.deleteAll('tmp/'),
  (c) => c.deleteAll(['a', 'b']),
  (c) => c.deleteAll(null),
  (c) => c.deleteAll({ prefix: 'tmp/' }),
  (c) => c.deleteAll({ prefx: 'tmp/' }),
  (c) => c.deleteAll({ startWith: 'tmp/' }),
  (c) => c.deleteAll({ startsWith: undefined }),
  (c) => c.deleteAll({ prefix: undefined }),
  (c) => c.deleteAll(/^tmp/),
  (c) => c.deleteAll(new Set(['b'])),
  (c) => c.deleteAll({ olderThan: 60 }),
  (c) => c.deleteAll({ keyContains: 'tmp' }),
  (c) => c.ops.deleteAll({ suffix: '.tmp' }),
  (c) => c.ops.deleteAll({ prefix: undefined }),
  (c) => c.deleteAll({ limit: 1 }),
  (c) => c.deleteAll({ maxModRevision: 1 }),
  (c) => c.deleteAll({ dryRun: true }),
  (c) => c.delete('a', { prefix: true }),
  (c) => c.delete('a', { ifValue: 'x' }),
  (c) => c.put('a', '1', { ifRevison: 3 }),
  (c) => c.put('a', '1', { NX: true }),
  (c) => c.put('a', '1', { onlyIfNew: true }),
  (c) => c.put('a', '1', { mustNotExist: true }),
  (c) => c.put('a', '1', { ignoreValue: true }),
  (c) => c.put('a', '1', { expirationTtl: 5 }),
  (c) => c.put('a', '1', { max_age: 5 }),
  (c) => c.put('a', '1', { leaseTTL: 5 }),
  (c) => c.put('a', '1', { EX: 5 }),
  (c) => c.put('a', '1', 'EX', 5),
  (c) => c.put('a', '1', { ttl: 0 }),
  (c) => c.put('a', '1', { ttl: 5, lease: 1n }),
  (c) => c.put('a', '1', { lease: '123' }),
  (c) => c.put('a', '1', { fence: 7 }),
  (c) => c.put('a', '1', { fence: undefined }),
  (c) => c.put('a', '1', new AbortController().signal),
  (c) => c.put('a', { not: 'text' }),
  (c) => c.put(42, '1'),
  (c) => c.get(undefined),
  (c) => c.get('a', { rev: 1 }),
  (c) => c.prefix(undefined),
  (c) => c.prefix('p/', json),
  (c) => c.prefix('p/', json()).put('a', 1n),
  (c) => c.update('a', 'text'),
  (c) => c.update('a', () => '1', { ifRevision: 1 }),
  (c) => c.transaction((keys: Untyped) => keys.put('a', '1', { ttl: 5 })),
  (c) => c.transaction((keys: Untyped) => keys.delete('a', { ifRevision: 1 })),
  (c) => c.txn({ compare: [c.key('a').exists()], do: [c.ops.put('a', '1')] }),
  (c) => c.txn({ success: [c.ops.put('a', '1')] }),
  (c) => c.txn({ if: c.key('a').exists(), do: [c.ops.put('a', '1')] }),
  (c) => c.txn({ if: [undefined], do: [c.ops.put('a', '1')] }),
  (c) => c.txn({ do: [c.ops.put('a', '1')] }, { if: [c.key('a').exists()] }),
  (c) => c.namespace('mine/').txn({ do: [c.ops.deleteAll()] }),
  (c) => c.namespace('mine/').txn({ do: [c.ops.put('mine0', '1')] }),
  (c) => c.key('a').modRevision('=', undefined),
  (c) => c.ops.put('a', '1', { ifRevision: 0 }),
  (c) => c.ops.delete('a', { ifRevision: 1 }),
  (c) => c.list({ order: 'desc' }),
  (c) => c.list('a'),
  (c) => c.watch({ key: 'a', startsWith: 'b' }),
  (c) => c.watch({ only: 'deletes' }),
  (c) => c.watch({ startRevision: 1 }),
  (c) => c.follow({ from: 'a' }),
  (c) => c.lock('l', { lease: 1n }),
  (c) => c.lock('l', 30),
  (c) => c.election('e', 30),
  (c) => c.semaphore('s', 0),
  (c) => c.queue('q').enqueue('1', { delayMs: 10 }),
  (c) => c.service('s').register('a:1'),
  (c) => c.barrier('a').release({ fence: {} }),
  (c) => c.maintenance.compact(1, { dryRun: true }),
  (c) => c.rpc.kv.put({ key: Uint8Array.of(97) }, { ifRevision: 1 }),
  (c) => c.on('connected', () => {}),
  (c) => c.members.add(['http://a:1'], { learner: true }),
  (c) => c.members.remove('1234'),
  (c) => c.roles.grant('r', 'read', { from: 'a', end: 'b' }),
  (c) => c.maintenance.defragment({ host: 'a:1' }),
  (c) => c.rpc.kv.deleteRange({ key: Uint8Array.of(1), range_end: Uint8Array.of(0) }),
  (c) => c.rpc.kv.txn({ if: [], success: [] }),
  (c) => c.rpc.kv.put({ key: 'a' }),
  () => connect({ hosts: 'a:1' } as Untyped),
  () => connect({ endpoint: 'a:1' } as Untyped),
  () => connect({ username: 'ann', password: 'a' } as Untyped),
  () => connect({ keyPrefix: 'mine/' } as Untyped),
  () => connect({ tls: { ca: '/etc/ca.pem' } }),
  () => connect({ tls: { rootCertificate: 'x' } } as Untyped),
  () => connect({ tls: { caPath: '/etc/ca.pem' } } as Untyped),
  () => connect({ connectionString: 'a:1' } as Untyped),
  () => connect({ etcdHosts: ['a:1'] } as Untyped),
  () => connect('a:1', { keyPrefix: 'mine/' } as Untyped),
  () => connect('a:1', { endpoints: 'b:1' } as Untyped),
  () => connect(null as Untyped),
  () => connect(2379 as Untyped),
];

test('an option that would be ignored is rejected, and nothing is written', async () => {
  const { revision } = await client.put('a', '0');
  for (const call of REFUSED) {
    const isRefusal = (error: unknown) => error instanceof EtcdError && error.reason === 'INVALID_ARGUMENT';
    await assert.rejects(async () => call(client), isRefusal, String(call));
  }
  assert.equal((await client.list().withRevision()).revision, revision);
});

test('other unknown names cause one warning with a suggestion', async (t) => {
  const { mock } = t.mock.method(process, 'emitWarning', () => {});
  for (let i = 0; i < 3; i++) await client.put('a', '1', { timeout: 5000 } as Untyped);
  const [first, ...others] = mock.calls.map((call) => String(call.arguments[0]));
  assert.equal(first, 'put ignores the unknown option "timeout". Did you mean "timeoutMs"?');
  assert.deepEqual(others, []);
});

test('startsWith, from and to select the same keys in every call', async () => {
  const names = ['a1', 'a2', 'b1', 'b2', 'c1'];
  const bounds = [undefined, '', 'a2', 'b2', 'z'];
  await client.put('range0', 'outside');
  const keys = client.prefix('range/');
  for (const [from, to] of bounds.flatMap((one) => bounds.map((other) => [one, other]))) {
    await client.txn({ do: names.map((name) => keys.ops.put(name, 'x')) });
    const selection = { startsWith: 'b', from, to };
    const expected = names.filter((name) => name[0] === 'b' && name >= (from ?? '') && name < (to ?? '~'));
    assert.deepEqual(await keys.keys(selection), expected);
    assert.equal(await keys.count(selection), expected.length);
    assert.equal(await keys.deleteAll(selection), expected.length);
    assert.equal(await keys.count(), names.length - expected.length);
  }
  assert.equal(await client.deleteAll({ to: '' }), 0);
  const { revision } = await client.put('range/a1', 'newer');
  assert.equal(await client.count({ minModRevision: revision }), 1);
  assert.deepEqual(
    (await client.txn({ do: [client.ops.deleteAll({ startsWith: 'range/a' })] })).results,
    [2],
  );
  assert.ok(await client.get('range0'));
});

test('a URL names the endpoint, and a number the time to live', async () => {
  assert.deepEqual(connect(new URL('http://127.0.0.1:1')).endpoints, ['127.0.0.1:1']);
  await using lease = await client.lease(60);
  assert.equal(lease.ttl, 60);
});

test('options after the endpoints are honoured, and unrelated names are only warned about', async (t) => {
  t.mock.method(process, 'emitWarning', () => {});
  await using secure = connect('127.0.0.1:1', { tls: { caFile: '/no/such/ca.pem' }, timeoutMs: 2000 });
  await assert.rejects(secure.get('a'), /no\/such\/ca.pem/);
  await using damaged = connect('127.0.0.1:1', { tls: { cert: '-----BEGIN X', key: '-----BEGIN X' } });
  await assert.rejects(damaged.get('a'), /check ca, cert, key/);
  assert.deepEqual(connect({ endpoints: 'a:1', metricsUrl: 'b:1' } as Untyped).endpoints, ['a:1']);
  assert.deepEqual(['a:1'].map(connect as Untyped).length, 1);
  await client.put('a', '1', { throttle: 1, notify: true, releaseName: 'x' } as Untyped);
  assert.equal(await client.prefix('none/').deleteAll({ traceId: 'x' } as Untyped), 0);
});
