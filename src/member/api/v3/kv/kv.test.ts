import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { type FakeCall, ServiceFixture } from '../../../../../tests/support/fixtures/api/service-fixture.ts';
import {
  accepted,
  bytes,
  put,
  putOp,
  range,
  rangeOp,
  shown,
  txnOp,
} from '../../../../../tests/support/fixtures/state-machine/state-machine-fixture.ts';
import {
  CompactionRequest,
  DeleteRangeRequest,
  LeaseGrantRequest,
  PutRequest,
  RangeRequest,
  RangeResponse,
  Reason,
  type Refusal,
  RequestKind,
  SortTarget,
  TxnRequest,
  TxnResponse,
} from '../../../../rpc/wire/index.ts';
import { kvService } from './kv.ts';

const RANGE = '/etcdserverpb.KV/Range';
const PUT = '/etcdserverpb.KV/Put';
const DELETE = '/etcdserverpb.KV/DeleteRange';
const TXN = '/etcdserverpb.KV/Txn';
const COMPACT = '/etcdserverpb.KV/Compact';

/** Holds a=1 and b=2, revision 3. */
function setUp(): ServiceFixture {
  const fixture = new ServiceFixture(kvService);
  accepted(fixture.state.put({ key: 'a', value: '1' }));
  accepted(fixture.state.put({ key: 'b', value: '2' }));
  return fixture;
}

const told = (refusal: Refusal): string => `${refusal.code} ${refusal.message}`;
const kvsOf = (call: FakeCall): string[] => call.answer(RangeResponse).kvs.map(shown);

describe('ranges', () => {
  test('a serializable one is served directly, with the same bytes as the codec writes', () => {
    const fixture = setUp();
    fixture.member.hasLeader = false;
    const request = range({ key: 'a', rangeEnd: '\0', limit: 1, serializable: true });
    const call = fixture.call(RANGE, RangeRequest, request);
    const response = call.answer(RangeResponse);
    assert.deepEqual([response.kvs.map(shown), response.more, response.count], [['a=1 2/2/1'], true, 2]);
    assert.equal(response.header!.revision, 3);
    assert.deepEqual(call.messages[0], RangeResponse.toBytes(response));
    assert.equal(fixture.member.reads.length, 0);
  });

  test('so is a linearizable one on a member that may', () => {
    const fixture = setUp();
    fixture.member.readsAreLocal = true;
    assert.deepEqual(kvsOf(fixture.call(RANGE, RangeRequest, range({ key: 'b' }))), ['b=2 3/3/1']);
  });

  test('otherwise it waits for the read barrier, and sees the writes in between', () => {
    const fixture = setUp();
    const first = fixture.call(RANGE, RangeRequest, range({ key: 'a' }));
    const second = fixture.call(RANGE, RangeRequest, range({ key: 'b', countOnly: true }));
    fixture.call(RANGE, RangeRequest, range({ key: 'x', serializable: true }));
    assert.deepEqual([first.status, second.status], [undefined, undefined]);
    accepted(fixture.state.put({ key: 'a', value: 'new' }));
    for (const read of fixture.member.reads) read(undefined);
    assert.deepEqual(kvsOf(first), ['a=new 2/4/2']);
    const { kvs, count } = second.answer(RangeResponse);
    assert.deepEqual([kvs.length, count], [0, 1]);
  });

  test('a failed read barrier gives an error, and a cancelled call gets no response', () => {
    const fixture = setUp();
    const refused = fixture.call(RANGE, RangeRequest, range({ key: 'a' }));
    const left = fixture.call(RANGE, RangeRequest, range({ key: 'a' }));
    left.finished = true;
    fixture.member.reads[0]!(Reason.TIMEOUT);
    fixture.member.reads[1]!(undefined);
    assert.deepEqual([refused.status, left.messages], [told(Reason.TIMEOUT), []]);
  });

  test('one for keys only has the leases, at any revision and in any order', () => {
    const fixture = setUp();
    accepted(
      fixture.state.applyBytes(RequestKind.LEASE_GRANT, LeaseGrantRequest.toBytes({ id: 7n, ttl: 60 })),
    );
    accepted(fixture.state.put({ key: 'b', value: '3', lease: 7n }));
    accepted(fixture.state.put({ key: 'b', value: '4' }));
    accepted(fixture.state.put({ key: 'a', value: '5', lease: 7n }));
    const leases = (fields: Partial<RangeRequest>): bigint[] => {
      const request = {
        ...range({ key: 'a', rangeEnd: 'c', keysOnly: true, serializable: true }),
        ...fields,
      };
      const { kvs } = fixture.call(RANGE, RangeRequest, request).answer(RangeResponse);
      return kvs.map(({ lease }) => lease);
    };
    assert.deepEqual(leases({}), [7n, 0n]);
    assert.deepEqual(leases({ revision: 4 }), [0n, 7n]);
    assert.deepEqual(leases({ sortTarget: SortTarget.MOD }), [0n, 7n]);
  });

  test('an unknown order leaves the keys unsorted, also in a transaction', () => {
    const fixture = setUp();
    accepted(fixture.state.put({ key: 'a', value: '3' }));
    const fields = { key: 'a', rangeEnd: 'c', sortOrder: 7, sortTarget: SortTarget.MOD, serializable: true };
    const expected = ['a=3 2/4/2', 'b=2 3/3/1'];
    assert.deepEqual(kvsOf(fixture.call(RANGE, RangeRequest, range(fields))), expected);
    const { responses } = fixture.call(TXN, TxnRequest, { success: [rangeOp(fields)] }).answer(TxnResponse);
    assert.deepEqual(responses[0]!.responseRange!.kvs.map(shown), expected);
  });

  test('an invalid range is rejected', () => {
    const fixture = setUp();
    const status = (fields: Partial<RangeRequest>): string | undefined =>
      fixture.call(RANGE, RangeRequest, { ...fields, serializable: true }).status;
    accepted(fixture.state.compact(2));
    assert.equal(status(range({})), told(Reason.EMPTY_KEY));
    assert.equal(status(range({ key: 'a', sortTarget: 7 })), told(Reason.INVALID_SORT));
    assert.equal(status(range({ key: 'a', revision: 9 })), told(Reason.FUTURE_REVISION));
    assert.equal(status(range({ key: 'a', revision: 1 })), told(Reason.COMPACTED));
    assert.equal(status(range({ key: 'a', revision: -1 })), '0');
  });
});

describe('changes', () => {
  const requests = [
    [PUT, RequestKind.PUT, PutRequest.toBytes(put({ key: 'k', value: 'v', prevKv: true }))],
    [
      DELETE,
      RequestKind.DELETE_RANGE,
      DeleteRangeRequest.toBytes(DeleteRangeRequest.create({ key: bytes('k') })),
    ],
    [TXN, RequestKind.TXN, TxnRequest.toBytes(TxnRequest.create({ failure: [putOp({ key: 'k' })] }))],
    [COMPACT, RequestKind.COMPACTION, CompactionRequest.toBytes({ revision: 2, physical: false })],
  ] as const;
  for (const [path, kind, body] of requests) {
    test(`${path} goes through the log as the bytes that came, unknown fields included`, () => {
      const fixture = setUp();
      const unknownField = Uint8Array.of(0xf8, 0x07, 0x01);
      const message = Uint8Array.from([...body, ...unknownField]);
      const call = fixture.callBytes(path, message);
      assert.equal(call.status, undefined);
      const [proposed, ...others] = fixture.member.proposed;
      assert.deepEqual([proposed!.kind, proposed!.body, others.length], [kind, message, 0]);
      proposed!.waiter.finish(14, 'because');
      assert.equal(call.status, '14 because');
    });

    test(`${path} rejects a malformed request`, () => {
      const fixture = setUp();
      const { status } = fixture.callBytes(path, Uint8Array.of(0x0a, 0x7f, 0x01));
      assert.match(status!, /^13 grpc: error unmarshalling request: /);
      assert.equal(fixture.member.proposed.length, 0);
    });
  }

  test('static checks come before the log', () => {
    const fixture = setUp();
    const putStatus = (fields: Parameters<typeof put>[0]): string | undefined =>
      fixture.call(PUT, PutRequest, put(fields)).status;
    assert.equal(putStatus({}), told(Reason.EMPTY_KEY));
    assert.equal(putStatus({ key: 'a', value: '1', ignoreValue: true }), told(Reason.VALUE_PROVIDED));
    assert.equal(putStatus({ key: 'a', lease: 1n, ignoreLease: true }), told(Reason.LEASE_PROVIDED));
    assert.equal(fixture.call(DELETE, DeleteRangeRequest, {}).status, told(Reason.EMPTY_KEY));
    const twice = { success: [putOp({ key: 'a' }), putOp({ key: 'a' })] };
    assert.equal(fixture.call(TXN, TxnRequest, twice).status, told(Reason.DUPLICATE_KEY));
    assert.equal(fixture.member.proposed.length, 0);
  });

  test('a physical compaction responds when its removals are done, or with an error', () => {
    for (const refusal of [undefined, Reason.STOPPED]) {
      const fixture = setUp();
      const call = fixture.call(COMPACT, CompactionRequest, { revision: 2, physical: true });
      const response = bytes('<answer>');
      fixture.member.proposed[0]!.waiter.reply(response, 1, 7);
      response.fill(0);
      assert.equal(call.status, undefined);
      assert.equal(fixture.member.compactions[0]!.revision, 2);
      fixture.member.compactions[0]!.done(refusal);
      if (refusal === undefined) assert.deepEqual(call.messages, [bytes('answer')]);
      else assert.equal(call.status, told(refusal));
    }
  });

  test('a physical compaction that is refused waits for nothing', () => {
    const fixture = setUp();
    const call = fixture.call(COMPACT, CompactionRequest, { revision: 2, physical: true });
    fixture.member.proposed[0]!.waiter.finish(11, 'compacted');
    assert.deepEqual([call.status, fixture.member.compactions], ['11 compacted', []]);
  });
});

describe('transactions that only read', () => {
  test('wait for the read barrier unless all their ranges are serializable', () => {
    const fixture = setUp();
    const stale = rangeOp({ key: 'a', serializable: true });
    const inPlace = fixture.call(TXN, TxnRequest, { success: [stale] });
    assert.equal(inPlace.answer(TxnResponse).responses.length, 1);
    assert.equal(fixture.call(TXN, TxnRequest, {}).answer(TxnResponse).succeeded, true);
    const waiting = fixture.call(TXN, TxnRequest, { success: [stale, rangeOp({ key: 'b' })] });
    assert.equal(waiting.status, undefined);
    fixture.member.reads[0]!(undefined);
    assert.equal(waiting.answer(TxnResponse).responses.length, 2);
    assert.equal(fixture.member.proposed.length, 0);
  });

  test('go through the log as soon as one is nested', () => {
    const fixture = setUp();
    fixture.call(TXN, TxnRequest, { success: [txnOp({ success: [rangeOp({ key: 'a' })] })] });
    assert.equal(fixture.member.proposed.length, 1);
  });
});

test('a request that requires a leader fails while there is none', () => {
  const fixture = setUp();
  fixture.member.hasLeader = false;
  const request = range({ key: 'a', serializable: true });
  const status = (value: string): string | undefined =>
    fixture.call(RANGE, RangeRequest, request, { hasleader: value }).status;
  assert.equal(status('true'), told(Reason.NO_LEADER));
  assert.deepEqual([status('false'), status('TRUE')], ['0', '0'], 'only this very value counts');
  fixture.member.hasLeader = true;
  assert.equal(status('true'), '0');
});

test('a large response is not kept in memory', () => {
  const fixture = setUp();
  const large = 'v'.repeat(1_000_000);
  for (let i = 0; i < 6; i++) accepted(fixture.state.put({ key: `l${i}`, value: large }));
  const each = Array.from({ length: 6 }, (_, i) => rangeOp({ key: `l${i}`, serializable: true }));
  const { responses } = fixture.call(TXN, TxnRequest, { success: each }).answer(TxnResponse);
  assert.equal(responses[5]!.responseRange!.kvs[0]!.value.length, large.length);
  assert.ok(fixture.context.scratch.buf.length < 6_000_000);
});

test('a learner serves only serializable ranges', () => {
  const fixture = new ServiceFixture(kvService);
  fixture.member.isLearner = true;
  const key = Uint8Array.of(97);
  const get = (serializable: boolean) =>
    fixture.call('/etcdserverpb.KV/Range', RangeRequest, { key, serializable });
  const refused = '14 etcdserver: rpc not supported for learner';
  assert.equal(get(true).answer(RangeResponse).count, 0);
  assert.equal(get(false).status, refused);
  assert.equal(fixture.call('/etcdserverpb.KV/Put', PutRequest, { key }).status, refused);
  assert.equal(fixture.call('/etcdserverpb.KV/Txn', TxnRequest, {}).status, refused);
  assert.deepEqual([fixture.member.proposed, fixture.member.reads], [[], []]);
});

test('a learner refuses with the code for which the client tries another member', () => {
  const fixture = new ServiceFixture(kvService);
  fixture.member.isLearner = true;
  const codeFor = (version: string): number =>
    Number.parseInt(
      fixture.call(PUT, PutRequest, put({ key: 'a' }), { 'client-api-version': version }).status!,
      10,
    );
  assert.deepEqual(['3.4', '3.5', 'unknown', ''].map(codeFor), [14, 14, 14, 14]);
  assert.deepEqual(['3.6', '3.7', '3.10', '4.0'].map(codeFor), [9, 9, 9, 9]);
});

test('a write over the quota is rejected before any other check, once the alarm is raised', () => {
  const fixture = setUp();
  fixture.member.quotaBytes = 300;
  const big = fixture.call(PUT, PutRequest, put({ value: 'v'.repeat(100) }));
  const txn = fixture.call(TXN, TxnRequest, {
    success: [putOp({ key: 'a' }), putOp({ key: 'a' })],
    failure: [],
  });
  assert.deepEqual([big.finished, txn.finished], [false, false]);
  for (const done of fixture.member.raising) done();
  assert.equal(big.status, told(Reason.NO_SPACE));
  assert.equal(txn.status, told(Reason.NO_SPACE));
  fixture.call(PUT, PutRequest, put({ key: 'a', value: 'v' }));
  assert.equal(fixture.member.proposed.length, 1);
});
