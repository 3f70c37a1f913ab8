/** Sizes at and above the limits, and requests that bring etcd itself down: a member answers and lives on. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import {
  ClusterProcess,
  call,
  eventually,
  get,
  MemberProcess,
  type Message,
  outcome,
  programUnderTest,
  put,
  RawClient,
  revisionNow,
  skipWithoutServer,
  WAIT_TIMEOUT_MS,
} from '../../support/harness/index.ts';

const program = programUnderTest();

describe('limits', { skip: skipWithoutServer(program) }, () => {
  let member: MemberProcess;
  let client: RawClient;
  before(async () => {
    member = await MemberProcess.launch(program);
    client = new RawClient(member.endpoint);
  });
  after(async () => {
    client.close();
    await member.stop('SIGKILL');
  });

  const key = (text: string): Buffer => Buffer.from(text);

  test('a value up to the limit is stored, one above is refused, and the store lives on', async () => {
    const putOf = (length: number): Promise<string> =>
      outcome(client, 'Put', 'Put', { key: key('k'), value: Buffer.alloc(length, length % 251) });
    assert.equal(await putOf(1_572_839), 'OK');
    assert.equal(await putOf(1_572_844), '3 etcdserver: request is too large');
    assert.equal(await putOf(2_097_162), '8 grpc: received message larger than max (2097170 vs. 2097152)');
    assert.equal(await putOf(20_000_000), '8 grpc: received message larger than max (20000008 vs. 2097152)');
    const stored = await call(client, 'Range', 'Range', { key: key('k') });
    const [kv] = stored['kvs'] as Message[];
    assert.ok((kv!['value'] as Buffer).equals(Buffer.alloc(1_572_839, 1_572_839 % 251)));
  });

  test('a key of a megabyte is a key', async () => {
    const large = 'k'.repeat(1_000_000);
    await put(client, large, 'v');
    assert.equal(await get(client, large), 'v');
    const response = await call(client, 'DeleteRange', 'DeleteRange', { key: key(large) });
    assert.equal(response['deleted'], 1);
  });

  test('a response may be far larger than a request', async () => {
    for (let i = 0; i < 20; i++) await put(client, `large/${i}`, Buffer.alloc(1_000_000, i));
    const response = await call(client, 'Range', 'Range', { key: key('large/'), range_end: key('large0') });
    const kvs = response['kvs'] as Message[];
    assert.equal(kvs.length, 20);
    for (const kv of kvs) {
      const i = Number(String(kv['key']).slice('large/'.length));
      assert.ok((kv['value'] as Buffer).equals(Buffer.alloc(1_000_000, i)), `value ${i}`);
    }
    await call(client, 'DeleteRange', 'DeleteRange', { key: key('large/'), range_end: key('large0') });
  });

  test('128 operations are a transaction, 129 are too many', async () => {
    const txn = (count: number): Promise<string> =>
      outcome(client, 'Txn', 'Txn', {
        success: Array.from({ length: count }, (_, i) => ({
          request_put: { key: key(`op/${i}`), value: key('v') },
        })),
      });
    assert.equal(await txn(128), 'OK');
    assert.equal(await txn(129), '3 etcdserver: too many operations in txn request');
  });

  test('the smaller limits of a flag hold', async () => {
    const small = await MemberProcess.launch(program, {
      flags: ['--max-request-bytes=10000', '--max-txn-ops=3'],
    });
    const other = new RawClient(small.endpoint);
    try {
      const putOf = (length: number): Promise<string> =>
        outcome(other, 'Put', 'Put', { key: key('k'), value: Buffer.alloc(length) });
      assert.equal(await putOf(9_900), 'OK');
      assert.equal(await putOf(10_100), '3 etcdserver: request is too large');
      assert.match(await putOf(600_000), /^8 grpc: received message larger than max \(600007 vs\. 534288\)$/);
      const four = Array.from({ length: 4 }, (_, i) => ({
        request_put: { key: key(`${i}`), value: key('v') },
      }));
      const refusal = '3 etcdserver: too many operations in txn request';
      assert.equal(await outcome(other, 'Txn', 'Txn', { success: four }), refusal);
      assert.equal(await outcome(other, 'Txn', 'Txn', { success: four.slice(1) }), 'OK');
    } finally {
      other.close();
      await small.stop('SIGKILL');
    }
  });

  test('a value of 70 MiB reaches all members, if requests may be as large', async () => {
    const flags = ['--max-request-bytes=104857600', '--heartbeat-interval=200', '--election-timeout=2000'];
    const cluster = await ClusterProcess.launch(program, { size: 2, flags });
    // It goes to the leader as a proposal, and comes back as an entry.
    const [follower] = await cluster.followers();
    const other = new RawClient(follower!.endpoint);
    try {
      const value = Buffer.alloc(70 * 1024 * 1024, 'value');
      // On a busy machine the put outlasts the request timeout. It still takes effect, unless the leader has changed.
      await eventually(async () => {
        const { count } = await call(other, 'Range', 'Range', { key: key('k'), count_only: true });
        if (count !== 1) assert.equal(await outcome(other, 'Put', 'Put', { key: key('k'), value }), 'OK');
      }, 5 * WAIT_TIMEOUT_MS);
      await cluster.agree();
    } finally {
      other.close();
      await cluster.stop('SIGKILL');
    }
  });

  // Each of these makes etcd 3.5.30 panic.
  const deadly = { skip: program === 'etcd' ? 'etcd does not survive it' : false };

  test('a put that keeps the value of a key which the same transaction deletes', deadly, async () => {
    await put(client, 'mid/k', 'v');
    const revision = await revisionNow(client);
    const success = [
      { request_put: { key: key('before'), value: key('1') } },
      { request_delete_range: { key: key('mid/'), range_end: Buffer.from([0]) } },
      { request_put: { key: key('mid/k'), ignore_value: true } },
    ];
    assert.equal(await outcome(client, 'Txn', 'Txn', { success }), '3 etcdserver: key not found');
    assert.equal(await revisionNow(client), revision, 'the refused transaction changed something');
    assert.equal(await get(client, 'before'), undefined);
    assert.equal(await get(client, 'mid/k'), 'v');
    await member.kill9();
    await member.start();
    assert.equal(await get(client, 'mid/k'), 'v');
  });

  test('a sort target that does not exist', deadly, async () => {
    for (const sort_order of [0, 1, 2]) {
      const request = { key: key('a'), range_end: key('z'), sort_order, sort_target: 9 };
      assert.equal(await outcome(client, 'Range', 'Range', request), '3 etcdserver: invalid sort option');
    }
  });
});
