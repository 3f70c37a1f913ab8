import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RpcClient } from '../../host/node/client/rpc-client.js';
import type { RangeRequest, WatchRequest } from '../../rpc/wire/index.js';
import { Mirror } from './mirror.js';

test('a mirror reads all pages at one revision, and watches from the next, although the source moves on', async () => {
  const asked: number[] = [];
  const range = async ({ revision }: RangeRequest) => ({
    header: { revision: 10 + asked.push(revision) },
    kvs: [{ key: Buffer.from(`k${asked.length}`), value: Buffer.from('v') }],
    more: asked.length < 3,
  });
  const watch = () => ({
    send: ({ createRequest }: WatchRequest) => asked.push(createRequest!.startRevision),
    cancel() {},
    async *[Symbol.asyncIterator]() {
      yield { events: [], canceled: true, compactRevision: 0, cancelReason: 'enough' };
    },
  });
  const client = { rpc: { kv: { range, txn: async () => ({}) }, watch } } as unknown as RpcClient;
  const options = { prefix: 'k', targetPrefix: 'k', operationsMax: 128, note() {}, report() {} };
  await assert.rejects(new Mirror(client, client, options).run(0), /enough/);
  assert.deepEqual(asked, [0, 11, 11, 12]);
});
