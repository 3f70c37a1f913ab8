import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeUtf8 } from '../../base/stdx/index.ts';
import {
  Compare,
  CompareTarget,
  PutRequest,
  RangeRequest,
  RequestOp,
  TxnRequest,
} from '../../rpc/wire/index.ts';
import { Coverage } from './accesses.ts';

function guardedPut(compared: string, put: string, read: string | undefined, lease = 0n): TxnRequest {
  const requestRange = RangeRequest.create({ key: encodeUtf8(read ?? '') });
  return TxnRequest.create({
    compare: [Compare.create({ key: encodeUtf8(compared), target: CompareTarget.MOD, modRevision: 7 })],
    success: [RequestOp.create({ requestPut: PutRequest.create({ key: encodeUtf8(put), lease }) })],
    failure: read === undefined ? [] : [RequestOp.create({ requestRange })],
  });
}

test("Kubernetes' write is described as any other transaction, and only if it names one key", () => {
  const coverage = new Coverage([encodeUtf8('/secrets/')]);
  const quickly = (txn: TxnRequest) => coverage.guardedPutOf(TxnRequest.toBytes(txn));
  for (const key of ['/secrets/"a"', '/secrets', '/pods/a'])
    for (const txn of [guardedPut(key, key, key, 255n), guardedPut(key, key, undefined)])
      assert.deepEqual(quickly(txn), coverage.branchesOf(txn));
  assert.equal(quickly(guardedPut('a', 'b', 'a')), undefined);
  assert.equal(quickly(guardedPut('a', 'a', '/secrets/a')), undefined);
});
