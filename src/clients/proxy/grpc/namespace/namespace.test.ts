import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeUtf8, encodeUtf8 } from '../../../../base/stdx/index.ts';
import { RangeRequest, TxnRequest } from '../../../../rpc/wire/index.ts';
import { Namespace } from './namespace.ts';
import { rewritersOf } from './rewriters.ts';

const space = new Namespace(encodeUtf8('ns/'));
const OPEN = new Uint8Array(1);

function interval(key: string, rangeEnd: Uint8Array | string): [string, string] {
  const end = typeof rangeEnd === 'string' ? encodeUtf8(rangeEnd) : rangeEnd;
  const moved = space.addTo({ key: encodeUtf8(key), rangeEnd: end });
  return [decodeUtf8(moved.key), decodeUtf8(moved.rangeEnd)];
}

test('an interval stays within the namespace', () => {
  assert.deepEqual(interval('a', ''), ['ns/a', '']);
  assert.deepEqual(interval('a', 'c'), ['ns/a', 'ns/c']);
  assert.deepEqual(interval('a', OPEN), ['ns/a', 'ns0']);
});

test('a key that was not given stays so, for a member to refuse it', () => {
  assert.deepEqual(interval('', OPEN), ['', 'ns0']);
});

test('the namespace of the last keys has no end', () => {
  const last = new Namespace(Uint8Array.of(0xff, 0xff));
  assert.deepEqual(last.addTo({ key: Uint8Array.of(1), rangeEnd: OPEN }).rangeEnd, OPEN);
  const nearly = new Namespace(Uint8Array.of(7, 0xff));
  assert.deepEqual(nearly.addTo({ key: Uint8Array.of(1), rangeEnd: OPEN }).rangeEnd, Uint8Array.of(8));
});

test('conditions and operations of a transaction are within it, however deep', () => {
  const rewrite = rewritersOf(space).get('/etcdserverpb.KV/Txn')!.request!;
  const range = RangeRequest.create({ key: encodeUtf8('a') });
  const operation = {
    requestRange: range,
    requestPut: undefined,
    requestDeleteRange: undefined,
    requestTxn: undefined,
  };
  const inner = { compare: [], success: [operation], failure: [] };
  const outer = { ...operation, requestRange: undefined, requestTxn: inner };
  const bytes = TxnRequest.toBytes({ compare: [], success: [outer], failure: [operation] });
  const { success, failure } = TxnRequest.decode(rewrite(bytes));
  const found = [success[0]!.requestTxn!.success[0]!, failure[0]!];
  assert.deepEqual(
    found.map(({ requestRange }) => decodeUtf8(requestRange!.key)),
    ['ns/a', 'ns/a'],
  );
});
