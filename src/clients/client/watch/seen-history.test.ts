import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Event, KeyValue, RangeResponse, ResponseHeader } from '../../../rpc/wire/index.ts';
import { CompactedError } from '../errors.ts';
import { SeenHistory } from './seen-history.ts';

const KEY = Uint8Array.of(1);
const at = (clusterId: bigint, revision: number) => ResponseHeader.create({ clusterId, revision });

test('a revision that is seen while the read is under way does not refute it', async () => {
  const seen = new SeenHistory();
  seen.note(at(1n, 10));
  const range = async () => {
    seen.noteRevision(12);
    return RangeResponse.create({ header: at(1n, 11) });
  };
  assert.equal(await seen.check(range, KEY, at(1n, 9)), undefined);
});

test('a stream from another cluster is refused, although the old cluster answers the read', async () => {
  const seen = new SeenHistory();
  seen.note(at(1n, 10));
  const range = async () => RangeResponse.create({ header: at(1n, 11) });
  assert.equal((await seen.check(range, KEY, at(2n, 20)))?.isProven, true);
});

test('a cluster with another ID is judged by its revision and by the last put', async () => {
  const put = (modRevision: number, value: number) =>
    KeyValue.create({ key: KEY, modRevision, value: Uint8Array.of(value) });
  const seen = new SeenHistory();
  seen.note(at(1n, 10));
  const delivered = put(8, 1);
  for (const kv of [delivered, put(5, 1)]) seen.noteEvents([Event.create({ kv })]);
  delivered.value.fill(0);
  const isProven = async (revision: number, kvs: KeyValue[] | Error, answeringId = 2n) => {
    const range = async (request: { revision: number }) => {
      if (request.revision === 0) return RangeResponse.create({ header: at(2n, revision) });
      assert.equal(request.revision, 8);
      if (kvs instanceof Error) throw kvs;
      return RangeResponse.create({ header: at(answeringId, revision), kvs });
    };
    // etcd's gRPC proxy confirms a watch without a cluster ID.
    return (await seen.check(range, KEY, at(0n, 11)))?.isProven;
  };
  assert.equal(await isProven(10, [put(8, 1)]), false);
  assert.equal(await isProven(10, new CompactedError(9)), false);
  assert.equal(await isProven(9, [put(8, 1)]), true);
  for (const kvs of [[], [put(7, 1)], [put(8, 2)]]) assert.equal(await isProven(10, kvs), true);
  assert.equal(await isProven(10, [put(8, 1)], 1n), true);
});
