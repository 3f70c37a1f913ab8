import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ColdStore, keyOf, valueFor } from '../../../tests/support/fixtures/mvcc/cold-store.ts';
import {
  compare,
  put,
  putOp,
  rangeOp,
  remove,
  removeOp,
  txnOp,
} from '../../../tests/support/fixtures/state-machine/state-machine-fixture.ts';
import { ByteWriter, joinPieces } from '../../base/stdx/index.ts';
import {
  CompareResult,
  CompareTarget,
  DeleteRangeRequest,
  encodeReplicatedRequest,
  PutRequest,
  ReplicatedRequestView,
  RequestKind,
  TxnRequest,
} from '../../rpc/wire/index.ts';

type Request = readonly [RequestKind, Uint8Array];

const txn = (fields: Partial<TxnRequest>): Request => [
  RequestKind.TXN,
  TxnRequest.toBytes(TxnRequest.create(fields)),
];
const hasValue = (i: number) =>
  compare({ key: keyOf(i), target: CompareTarget.VALUE, value: valueFor(i, 2) });
const differ = compare({
  key: 'k',
  rangeEnd: 'l',
  target: CompareTarget.VALUE,
  result: CompareResult.NOT_EQUAL,
  value: 'x',
});

/** Each request, and whether a member that does not respond reads a value for it. */
const REQUESTS: Record<string, readonly [Request, boolean]> = {
  'a put with prev_kv': [[RequestKind.PUT, PutRequest.toBytes(put({ key: keyOf(1), prevKv: true }))], false],
  'a put that keeps the value': [
    [RequestKind.PUT, PutRequest.toBytes(put({ key: keyOf(1), ignoreValue: true }))],
    true,
  ],
  'a deletion with prev_kv': [
    [RequestKind.DELETE_RANGE, DeleteRangeRequest.toBytes(remove({ key: keyOf(1), prevKv: true }))],
    false,
  ],
  'a compare of a value': [txn({ compare: [hasValue(1)], success: [putOp({ key: 'new' })] }), true],
  'a compare of an interval': [txn({ compare: [differ], success: [putOp({ key: 'new' })] }), true],
  'a get and a list after a put': [
    txn({
      success: [putOp({ key: keyOf(2) }), rangeOp({ key: keyOf(1) }), rangeOp({ key: 'k', rangeEnd: 'l' })],
    }),
    false,
  ],
  'a nested transaction': [
    txn({
      success: [
        putOp({ key: 'new' }),
        txnOp({ compare: [hasValue(1)], success: [removeOp({ key: keyOf(2), prevKv: true })] }),
      ],
    }),
    true,
  ],
};

/** Returns the response, and then the keys. */
async function apply(cold: ColdStore, [kind, body]: Request, responds: boolean, waits: boolean) {
  const { machine, store } = cold.state;
  const data = encodeReplicatedRequest(kind, 1, undefined, body, 0, body.length);
  const request = new ReplicatedRequestView();
  request.decode(data, 0, data.length);
  const out = responds ? new ByteWriter() : undefined;
  const { revision } = store;
  assert.equal(machine.apply(cold.state.entry(data), request, out), undefined);
  let response = out?.finish();
  while (machine.isBusy) {
    assert.equal(store.revision, revision);
    if (waits) await cold.settle();
    const outcome = machine.resume(out, waits);
    if (outcome !== undefined && responds) response = joinPieces(outcome.pieces);
  }
  const { blockedReads, loadCount } = cold.cache;
  return { blockedReads, loadCount, result: [response && Buffer.from(response), cold.state.all()] };
}

for (const [name, [request, alwaysReads]] of Object.entries(REQUESTS)) {
  test(`${name} is applied once, after the loads that it needs`, async () => {
    for (const responds of [true, false]) {
      const expected = await apply(await ColdStore.open(false), request, responds, true);
      const patient = await apply(await ColdStore.open(), request, responds, true);
      assert.deepEqual(patient.result, expected.result);
      assert.deepEqual([patient.blockedReads, patient.loadCount > 0], [0, responds || alwaysReads]);
      const hurried = await apply(await ColdStore.open(), request, responds, false);
      assert.deepEqual(hurried.result, expected.result, 'a caller that cannot wait gets the same');
    }
  });
}
