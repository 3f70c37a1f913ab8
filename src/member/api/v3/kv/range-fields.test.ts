/** Four paths read a range request, each with its own code for speed. A new field must have the same effect on all of them. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ServiceFixture } from '../../../../../tests/support/fixtures/api/service-fixture.ts';
import {
  accepted,
  bytes,
  putOp,
  range,
} from '../../../../../tests/support/fixtures/state-machine/state-machine-fixture.ts';
import { Status } from '../../../../rpc/transport/index.ts';
import {
  RangeRequest,
  RangeResponse,
  RangeStreamResponse,
  RequestOp,
  SortOrder,
  SortTarget,
  TxnRequest,
  TxnResponse,
} from '../../../../rpc/wire/index.ts';
import { kvService } from './kv.ts';

const ALL = range({ key: 'a', rangeEnd: 'e', serializable: true });

/** For each field, a value that changes the result of `ALL`. `serializable` changes only when a read may begin. */
const VALUES: RangeRequest = {
  key: bytes('b'),
  rangeEnd: bytes('c'),
  limit: 2,
  revision: 3,
  sortOrder: SortOrder.DESCEND,
  sortTarget: SortTarget.MOD,
  serializable: true,
  keysOnly: true,
  countOnly: true,
  minModRevision: 4,
  maxModRevision: 4,
  minCreateRevision: 3,
  maxCreateRevision: 3,
};

/** As in etcd, a stream refuses these. */
const NOT_STREAMED = /^sortOrder$|^(?:min|max)(?:Mod|Create)Revision$/;

function setUp(): ServiceFixture {
  const fixture = new ServiceFixture(kvService);
  fixture.member.readsAreLocal = true;
  for (const key of ['a', 'b', 'c', 'd', 'a']) accepted(fixture.state.put({ key, value: key }));
  return fixture;
}

const resultOf = ({ kvs, count, more }: RangeResponse) => ({ kvs, count, more });

for (const name of Object.keys(RangeRequest.create({})) as (keyof RangeRequest)[]) {
  test(`${name} has the same effect on a range, on a stream and in transactions`, () => {
    const fixture = setUp();
    const call = (method: string, request: RangeRequest) =>
      fixture.call(`/etcdserverpb.KV/${method}`, RangeRequest, request);
    const request = { ...ALL, [name]: VALUES[name] };
    const expected = resultOf(call('Range', request).answer(RangeResponse));
    if (name !== 'serializable')
      assert.notDeepEqual(expected, resultOf(call('Range', ALL).answer(RangeResponse)), 'Range ignores it');

    const success = [RequestOp.create({ requestRange: request })];
    const read = fixture.call('/etcdserverpb.KV/Txn', TxnRequest, TxnRequest.create({ success }));
    assert.deepEqual(resultOf(read.answer(TxnResponse).responses[0]!.responseRange!), expected, 'a read Txn');
    const written = accepted(fixture.state.txn({ success: [...success, putOp({ key: 'other' })] }));
    assert.deepEqual(resultOf(written.responses[0]!.responseRange!), expected, 'a write Txn');

    const stream = call('RangeStream', request);
    if (NOT_STREAMED.test(name)) return assert.match(stream.status!, new RegExp(`^${Status.UNIMPLEMENTED}`));
    const streamed = RangeStreamResponse.decode(stream.messages.at(-1)!).rangeResponse!;
    assert.deepEqual(resultOf(streamed), expected, 'RangeStream');
  });
}
