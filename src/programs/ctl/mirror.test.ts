import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EtcdError } from '../../clients/client/index.ts';
import type { RpcClient } from '../../host/node/client/rpc-client.ts';
import type { RangeRequest, TxnRequest, WatchRequest } from '../../rpc/wire/index.ts';
import { Mirror } from './mirror.ts';

test('a mirror reads all pages at one revision, and watches from the next, although the source moves on', async () => {
  const asked: number[] = [];
  const range = async ({ revision = 0 }: RangeRequest) => ({
    header: { revision: 10 + asked.push(revision) },
    kvs: [{ key: Buffer.from(`k${asked.length}`), value: Buffer.from('v') }],
    more: asked.length < 4,
  });
  const watch = () => ({
    send: ({ createRequest }: WatchRequest) => asked.push(createRequest!.startRevision),
    cancel() {},
    async *[Symbol.asyncIterator]() {
      yield { events: [], canceled: true, compactRevision: 0, cancelReason: 'enough' };
    },
  });
  const client = { rpc: { kv: { range, put: async () => ({}) }, watch } } as unknown as RpcClient;
  const options = {
    prefix: 'k',
    targetPrefix: 'k',
    operationsMax: 128,
    extraKeys: 'keep',
    note() {},
    report() {},
  } as const;
  await assert.rejects(new Mirror(client, client, options).run(0), /enough/);
  assert.deepEqual(asked, [0, 11, 11, 11, 12]);
});

test('a mirror shows how far its initial copy is, and erases that before it watches', async () => {
  const shown: unknown[] = [];
  let pages = 0;
  const range = async ({ countOnly }: RangeRequest) => ({
    header: { revision: 5 },
    count: 2,
    kvs: countOnly ? [] : [{ key: Buffer.from(`k${++pages}`), value: Buffer.from('v') }],
    more: pages < 2,
  });
  const watch = () => ({
    send: () => shown.push('watch'),
    cancel() {},
    async *[Symbol.asyncIterator]() {
      yield { events: [], canceled: true, compactRevision: 0, cancelReason: 'enough' };
    },
  });
  const client = { rpc: { kv: { range, put: async () => ({}) }, watch } } as unknown as RpcClient;
  const options = {
    prefix: 'k',
    targetPrefix: 'k',
    operationsMax: 128,
    extraKeys: 'keep',
    progress: { show: (...step: unknown[]) => void shown.push(step), clear: () => void shown.push('clear') },
    note() {},
    report() {},
  } as const;
  await assert.rejects(new Mirror(client, client, options).run(0), /enough/);
  assert.deepEqual(shown, [['copying', 0], ['copying', 0.5], 'clear', 'watch']);
});

test('a mirror retries overload with the same request', async () => {
  const sent: number[] = [];
  const range = async () => ({
    header: { revision: 5 },
    kvs: ['k1', 'k2'].map((key) => ({ key: Buffer.from(key), value: Buffer.from('v') })),
  });
  const txn = async ({ success }: TxnRequest) => {
    if (sent.push(success.length) === 1) throw new EtcdError(8, 'etcdserver: too many requests');
    throw new EtcdError(7, 'etcdserver: permission denied');
  };
  const client = { rpc: { kv: { range, txn } } } as unknown as RpcClient;
  const options = {
    prefix: 'k',
    targetPrefix: 'k',
    operationsMax: undefined,
    extraKeys: 'keep',
    note() {},
    report() {},
  } as const;
  await assert.rejects(new Mirror(client, client, options).run(0), /permission denied/);
  assert.deepEqual(sent, [2, 2]);
});

test('a mirror ends if the source refuses one new token after another', async () => {
  let logins = 0;
  const watch = () => ({
    send() {},
    cancel() {},
    async *[Symbol.asyncIterator]() {
      assert.ok(logins < 10);
      yield {
        events: [],
        canceled: true,
        compactRevision: 0,
        cancelReason: 'etcdserver: invalid auth token',
      };
    },
  });
  const client = { rpc: { watch }, forgetToken: () => ++logins > 0 } as unknown as RpcClient;
  const options = {
    prefix: 'k',
    targetPrefix: 'k',
    operationsMax: 128,
    extraKeys: 'keep',
    note() {},
    report() {},
  } as const;
  await assert.rejects(new Mirror(client, client, options).run(5), /invalid auth token/);
  assert.equal(logins, 3);
});
