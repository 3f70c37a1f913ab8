import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeUtf8 } from '../src/base/stdx/index.js';
import {
  Compare,
  CompareTarget,
  PutRequest,
  RequestOp,
  ResponseHeader,
  TxnRequest,
  TxnResponse,
} from '../src/rpc/wire/index.js';
import { encodeUpdate, revisionOfUpdate } from './update-call.js';

test("an update's bytes are those of the table codec", () => {
  const [key, value] = [encodeUtf8('/registry/leases/1'), new Uint8Array(1024).fill(1)];
  for (const modRevision of [0, 300]) {
    const compare = [Compare.create({ key, target: CompareTarget.MOD, modRevision })];
    const success = [RequestOp.create({ requestPut: PutRequest.create({ key, value }) })];
    const expected = TxnRequest.toBytes(TxnRequest.create({ compare, success }));
    assert.deepEqual(encodeUpdate(key, modRevision, value), expected);
  }
});

test('only an update that has succeeded has a revision', () => {
  const header = ResponseHeader.create({ clusterId: 2n ** 63n, memberId: 5n, revision: 4711, raftTerm: 2 });
  const responseOf = (succeeded: boolean): Uint8Array =>
    TxnResponse.toBytes(TxnResponse.create({ header, succeeded }));
  assert.deepEqual(
    [revisionOfUpdate(responseOf(true)), revisionOfUpdate(responseOf(false))],
    [4711, undefined],
  );
});
