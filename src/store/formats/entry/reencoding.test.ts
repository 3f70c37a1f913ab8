import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ByteWriter, encodeUtf8 } from '../../../base/stdx/index.ts';
import { DeleteRangeRequest, RequestKind, TxnRequest } from '../../../rpc/wire/index.ts';
import { needsReencoding } from './reencoding.ts';

const KEY = encodeUtf8('k');

const has = (kind: RequestKind, body: Uint8Array): boolean => needsReencoding(kind, body, 0, body.length);

/** {1 key, FIELD range_end, empty} */
function withEmptyEnd(field: number): Uint8Array {
  const out = new ByteWriter(16);
  out.bytesField(1, KEY);
  out.bytesFieldAlways(field, new Uint8Array(0));
  return out.finish();
}

/** `body` below the fields, the innermost first. */
function within(body: Uint8Array, ...fields: number[]): Uint8Array {
  return fields.reduce((inner, field) => {
    const out = new ByteWriter(inner.length + 8);
    out.bytesFieldAlways(field, inner);
    return out.finish();
  }, body);
}

test('typical client requests have none', () => {
  const range = { key: KEY, rangeEnd: encodeUtf8('l') };
  const deletion = DeleteRangeRequest.toBytes(DeleteRangeRequest.create(range));
  assert.equal(has(RequestKind.DELETE_RANGE, deletion), false);
  const op = [
    { requestRange: range },
    { requestPut: { key: KEY, value: KEY } },
    { requestDeleteRange: range },
  ];
  const txn = { compare: [range], success: op, failure: [{ requestTxn: { success: op } }] };
  assert.equal(has(RequestKind.TXN, TxnRequest.toBytes(txn as unknown as TxnRequest)), false);
});

test('it is found at any position', () => {
  assert.equal(has(RequestKind.DELETE_RANGE, withEmptyEnd(2)), true);
  for (const branch of [2, 3]) {
    for (const kind of [1, 3]) {
      assert.equal(has(RequestKind.TXN, within(withEmptyEnd(2), kind, branch)), true);
      assert.equal(has(RequestKind.TXN, within(withEmptyEnd(2), kind, branch, 4, branch)), true);
    }
    assert.equal(has(RequestKind.TXN, within(withEmptyEnd(2), 2, branch)), false, 'the value of a put');
  }
  assert.equal(has(RequestKind.TXN, within(withEmptyEnd(64), 1)), true);
  assert.equal(has(RequestKind.TXN, within(withEmptyEnd(2), 1)), false, 'the target of a comparison');
});
