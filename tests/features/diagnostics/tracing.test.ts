/** Traces of a real member, received by a collector. A member exports its last spans when it stops. */
import assert from 'node:assert/strict';
import { describe, type TestContext, test } from 'node:test';
import { encodeUtf8 } from '../../../src/base/stdx/index.ts';
import { connect } from '../../../src/programs/exports/client.ts';
import {
  ClusterProcess,
  encode,
  eventually,
  findEtcdServers,
  freePort,
  MemberProcess,
  type Program,
  RawClient,
  skipWithoutServer,
  versionOf,
} from '../../support/harness/index.ts';
import { Collector, type Span } from './collector.ts';

const PUT = '/etcdserverpb.KV/Put';
const ALL = '--distributed-tracing-sampling-rate=1000000';
const SECRET = 'a value that must not leave the store';

async function launch(t: TestContext, flags: string[], program: Program = 'quoin', path?: string) {
  const collector = await Collector.start();
  t.after(() => collector.close());
  const member = await MemberProcess.launch(program, {
    ...(path && { path }),
    flags: [...collector.flags, ...flags],
  });
  t.after(() => member.kill9());
  const client = new RawClient(member.endpoint);
  t.after(() => client.close());
  return { collector, member, client };
}

const putOf = (key: string) => encode('PutRequest', { key });

/** Calls each method for which etcd has a span of its own. */
async function useAll(member: MemberProcess): Promise<void> {
  await using client = connect(member.endpoint);
  const { kv, lease } = client.rpc;
  await lease.grant({ id: 77n, ttl: 60 });
  await kv.put({ key: encodeUtf8('/a'), value: encodeUtf8(SECRET) });
  await kv.range({ key: encodeUtf8('/a'), rangeEnd: encodeUtf8('/b'), limit: 5, keysOnly: true });
  await kv.txn({
    compare: [{ key: encodeUtf8('/a'), target: 3, result: 0, value: encodeUtf8(SECRET) }],
    success: [{ requestPut: { key: encodeUtf8('/c'), value: encodeUtf8(SECRET), lease: 77n } }],
  });
  await kv.deleteRange({ key: encodeUtf8('/a') });
  await kv.compact({ revision: 2 });
  const raw = new RawClient(member.endpoint);
  for (const [path, request] of [
    ['/etcdserverpb.Lease/LeaseKeepAlive', encode('LeaseKeepAliveRequest', { ID: 77 })],
    ['/etcdserverpb.Watch/Watch', encode('WatchRequest', { create_request: { key: '/w', prev_kv: true } })],
    ['/etcdserverpb.KV/RangeStream', encode('RangeRequest', { key: '/c' })],
  ] as const) {
    await new Promise<void>((resolve) => {
      const stream = raw.stream(path, () => {
        if (!path.endsWith('Stream')) stream.cancel();
        resolve();
      });
      stream.send(request);
      if (path.endsWith('Stream')) stream.halfClose();
    });
  }
  await lease.revoke({ id: 77n });
  raw.close();
}

const RANGE = { range_begin: '/a', range_end: '/b', rev: 0, limit: 5, count_only: false, keys_only: true };
const PROPOSED = ['Send raft proposal', 'Receive raft result'];

/** By the name of the span: its parent, its attributes and its events. */
const OPERATIONS = {
  lease_grant: ['etcdserverpb.Lease/LeaseGrant', { id: 77, ttl: 60 }, PROPOSED],
  put: ['etcdserverpb.KV/Put', { key: '/a' }, PROPOSED],
  range: ['etcdserverpb.KV/Range', RANGE, []],
  txn: [
    'etcdserverpb.KV/Txn',
    {
      compare_first_key: '/a',
      success_first_key: '/c',
      success_first_type: 'put',
      success_first_lease: 77,
      compare_len: 1,
      success_len: 1,
      failure_len: 0,
      read_only: false,
    },
    PROPOSED,
  ],
  delete_range: ['etcdserverpb.KV/DeleteRange', { range_begin: '/a', range_end: '' }, PROPOSED],
  compact: ['etcdserverpb.KV/Compact', { is_physical: false, rev: 2 }, PROPOSED],
  lease_renew: ['etcdserverpb.Lease/LeaseKeepAlive', { id: 77 }, []],
  watch: [
    'etcdserverpb.Watch/Watch',
    { key: '/w', range_end: '', start_rev: 0, progress_notify: false, prev_kv: true, fragment: false },
    [],
  ],
  range_streaming: [
    'etcdserverpb.KV/RangeStream',
    { range_begin: '/c', range_end: '', rev: 0, limit: 0, count_only: false },
    [],
  ],
  lease_revoke: ['etcdserverpb.Lease/LeaseRevoke', { id: 77 }, PROPOSED],
};

async function checkOperations(
  t: TestContext,
  program: Program,
  path?: string,
): Promise<{ spans: Span[]; collector: Collector }> {
  const { collector, member } = await launch(
    t,
    [ALL, '--distributed-tracing-instance-id=one'],
    program,
    path,
  );
  await useAll(member);
  await member.stop();
  const { spans } = collector;
  const nameOf = (id: string) => spans.find(({ spanId }) => spanId === id)?.name;
  const found = spans
    .filter(({ name, parentId }) => name in OPERATIONS && nameOf(parentId) !== undefined)
    .map(({ name, parentId, attributes, events }) => [name, [nameOf(parentId), attributes, events]]);
  assert.deepEqual(Object.fromEntries(found), OPERATIONS);
  const { kind, attributes, resource } = spans.find(({ name }) => name === PUT.slice(1))!;
  const { 'quoin.slowest_step': _, ...common } = attributes;
  assert.deepEqual(
    [kind, common, resource],
    [
      2,
      {
        'rpc.system.name': 'grpc',
        'rpc.method': 'etcdserverpb.KV/Put',
        'rpc.response.status_code': 'OK',
        'server.address': '127.0.0.1',
        'server.port': member.clientPort,
      },
      { 'service.name': 'etcd', 'service.instance.id': 'one' },
    ],
  );
  return { spans, collector };
}

const etcd37 = findEtcdServers().find((path) => versionOf(path, ['--version']).includes(' 3.7.'));

describe('tracing', { skip: skipWithoutServer('quoin') }, () => {
  test('etcd 3.7 has the spans that these tests expect', {
    skip: etcd37 === undefined && 'QUOIN_ETCD names no etcd 3.7',
  }, async (t) => {
    await checkOperations(t, 'etcd', etcd37);
  });

  test("spans have etcd's names and attributes, steps below them, and no values", async (t) => {
    const { spans, collector } = await checkOperations(t, 'quoin');
    const put = spans.find(({ name }) => name === 'put')!;
    const steps = spans.filter(({ parentId }) => parentId === put.spanId);
    assert.ok(
      steps.some(({ name }) => name === 'log-sync' || name === 'stall'),
      JSON.stringify(steps),
    );
    const uncoveredMs = put.ms - steps.reduce((sum, { ms }) => sum + ms, 0);
    assert.ok(uncoveredMs > -0.01 && uncoveredMs < 0.5, `${uncoveredMs} ms are in no step`);
    assert.ok(!Buffer.concat(collector.exports).includes(SECRET));
  });

  test("the caller's decision takes precedence over the rate, and a malformed one is ignored", async (t) => {
    const parent = (flags: string) => `00-${'ab'.repeat(16)}-${'cd'.repeat(8)}-${flags}`;
    const headers = {
      sampled: parent('01'),
      unsampled: parent('00'),
      malformed: '00-xyz-01',
      none: undefined,
    };
    for (const [flags, expected] of [
      [[], ['sampled']],
      [[ALL], ['sampled', 'malformed', 'none']],
    ]) {
      const { collector, member, client } = await launch(t, flags!);
      for (const [key, traceparent] of Object.entries(headers))
        assert.equal((await client.unary(PUT, putOf(key), traceparent ? { traceparent } : {})).code, 0);
      await member.stop();
      const { spans } = collector;
      assert.deepEqual(
        spans.filter(({ name }) => name === 'put').map(({ attributes }) => attributes['key']),
        expected,
      );
      const { traceId, parentId } = spans.find(({ name }) => name === PUT.slice(1))!;
      assert.deepEqual([traceId, parentId], ['ab'.repeat(16), 'cd'.repeat(8)]);
    }
  });

  test('a malformed request, a long key, a large ID and a password are handled', async (t) => {
    const { collector, member, client } = await launch(t, [ALL, '--bcrypt-cost=4']);
    assert.equal((await client.unary(PUT, Uint8Array.of(10, 99))).code, 13);
    await client.unary(PUT, putOf('k'.repeat(100_000)));
    await client.unary(
      '/etcdserverpb.Lease/LeaseGrant',
      encode('LeaseGrantRequest', { ID: 2n ** 62n + 1n, TTL: 9 }),
    );
    await client.unary(
      '/etcdserverpb.Auth/UserAdd',
      encode('AuthUserAddRequest', { name: 'u', password: SECRET }),
    );
    await member.stop();
    const spanOf = (wanted: string) => collector.spans.find(({ name }) => name === wanted)!;
    assert.ok(spanOf(PUT.slice(1)).isError);
    assert.equal(spanOf('put').attributes['key'], 'k'.repeat(512));
    assert.equal(spanOf('lease_grant').attributes['id'], '4611686018427387905');
    assert.ok(spanOf('auth') && !Buffer.concat(collector.exports).includes(SECRET));
  });

  test('a collector that hangs loses spans, and holds up neither requests nor a stop', async (t) => {
    const { collector, member } = await launch(t, [ALL]);
    collector.hangs = true;
    await using client = connect(member.endpoint);
    for (let round = 0; round < 10; round++)
      await Promise.all(Array.from({ length: 500 }, () => client.get('k')));
    await eventually(() => assert.ok(collector.exports.length > 0));
    assert.equal((await member.stop()).signal, 'SIGTERM');
    assert.ok(collector.spans.length < 5000, 'most of the 10,000 spans are dropped');
  });

  test('without a leader, a failed put is traced as waiting for an election, under the given service name', async (t) => {
    const collector = await Collector.start();
    t.after(() => collector.close());
    const flags = [...collector.flags, ALL, '--distributed-tracing-service-name=store'];
    const cluster = await ClusterProcess.launch('quoin', { flags });
    t.after(() => cluster.stop());
    const [alone, ...others] = cluster.members as [MemberProcess, ...MemberProcess[]];
    for (const other of others) await other.kill9();
    await eventually(async () => (await cluster.status(alone))?.leader === 0n);
    const client = new RawClient(alone.endpoint);
    t.after(() => client.close());
    assert.notEqual((await client.unary(PUT, putOf('k'), { 'grpc-timeout': '500m' })).code, 0);
    await alone.stop();
    const call = collector.spans.find(({ name }) => name === PUT.slice(1))!;
    assert.deepEqual([call.isError, call.resource['service.name']], [true, 'store']);
    const steps = collector.spans.filter(({ traceId }) => traceId === call.traceId).map(({ name }) => name);
    assert.ok(steps.includes('election') && !steps.includes('log-sync'), `${steps}`);
  });

  test('a member serves although its collector is absent or its address is malformed', async (t) => {
    for (const [address, line] of [
      [`127.0.0.1:${await freePort()}`, /failed to export traces/],
      ['not an address', /failed to set up distributed tracing/],
    ] as const) {
      const { member, client } = await launch(t, [ALL, `--distributed-tracing-address=${address}`]);
      for (let i = 0; i < 150; i++) assert.equal((await client.unary(PUT, putOf('k'))).code, 0);
      await eventually(() => assert.match(member.log, line));
      assert.equal((await member.stop()).signal, 'SIGTERM');
    }
  });
});
