/** The KV service on a member that has little memory for responses. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeCall, ServiceFixture } from '../../../../../tests/support/fixtures/api/service-fixture.ts';
import { FakeConnection } from '../../../../../tests/support/fixtures/api/traffic-fixture.ts';
import { ManualClock } from '../../../../../tests/support/fixtures/manual-clock.ts';
import {
  accepted,
  range,
  rangeOp,
} from '../../../../../tests/support/fixtures/state-machine/state-machine-fixture.ts';
import { encodeUtf8 } from '../../../../base/stdx/index.ts';
import {
  Compare,
  CompareTarget,
  DeleteRangeRequest,
  type MessageType,
  PutRequest,
  RangeRequest,
  RangeResponse,
  RequestOp,
  SortOrder,
  SortTarget,
  TxnRequest,
} from '../../../../rpc/wire/index.ts';
import { kvService } from './kv.ts';

const ROOM_BYTES = 4_000_000;
const ALL = { key: 'k', rangeEnd: 'l' };
const putOp = (key: string, more: Partial<PutRequest> = {}) =>
  RequestOp.create({ requestPut: PutRequest.create({ key: encodeUtf8(key), ...more }) });
const times = <T>(count: number, make: (n: number) => T): T[] =>
  Array.from({ length: count }, (_, n) => make(n));

/** It has twenty values of 100 kB. A range may have 3 MB, and a transaction 1 MB. */
function setUp() {
  const clock = new ManualClock();
  const fixture = new ServiceFixture(
    (context) => {
      Object.assign(context.member, {
        clock,
        readsAreLocal: true,
        readBarrier: (read: () => void) => read(),
      });
      return kvService(context);
    },
    { responseBytesMax: ROOM_BYTES },
  );
  for (let i = 10; i < 30; i++) accepted(fixture.state.put({ key: `k${i}`, value: 'v'.repeat(100_000) }));
  const { responses, unsent } = fixture.context.traffic;
  const send = <T>(method: string, type: MessageType<T>, request: Partial<T>): FakeCall => {
    const call = new FakeCall();
    fixture.callWith(call, `/etcdserverpb.KV/${method}`, type, request);
    return call;
  };
  const settle = (): void => {
    for (let ms = 0; ms < 500; ms++) {
      clock.advance(1);
      clock.runDeferred();
      assert.ok(responses.usedBytes <= ROOM_BYTES);
    }
  };
  const fill = (): FakeConnection => {
    const connection = Object.assign(new FakeConnection(), { unsentBytes: ROOM_BYTES });
    unsent.add(connection, ROOM_BYTES);
    return connection;
  };
  return { fixture, responses, send, settle, fill };
}

test('a write whose response would be too large is refused, and never proposed', () => {
  const { fixture, send, settle } = setUp();
  const calls = [
    send('Txn', TxnRequest, { success: [putOp('a'), ...times(127, () => rangeOp({ ...ALL, limit: 2 }))] }),
    send('Txn', TxnRequest, { success: [putOp('a'), ...times(11, () => rangeOp({ key: 'k10' }))] }),
    send('Txn', TxnRequest, { success: times(11, (n) => putOp(`k${10 + n}`, { prevKv: true })) }),
    send('Txn', TxnRequest, { success: times(6, (n) => putOp(`k1${n}`, { ignoreValue: true })) }),
    send('DeleteRange', DeleteRangeRequest, {
      key: encodeUtf8('k'),
      rangeEnd: encodeUtf8('l'),
      prevKv: true,
    }),
  ];
  settle();
  for (const { status } of calls) assert.match(status!, /^8 .* memory for a response of 1000000 bytes/);
  assert.equal(fixture.member.proposed.length, 0);
});

test('a write is proposed if only the branch that it does not take is too large, or keys that it deletes first', () => {
  const { fixture, send, settle } = setUp();
  send('Txn', TxnRequest, {
    success: [putOp('a'), rangeOp({ ...ALL, countOnly: true })],
    failure: [rangeOp(ALL)],
  });
  send('Txn', TxnRequest, { success: [putOp('a')], failure: times(20, () => rangeOp({ key: 'k10' })) });
  send('DeleteRange', DeleteRangeRequest, { key: encodeUtf8('k'), rangeEnd: encodeUtf8('l') });
  const requestDeleteRange = DeleteRangeRequest.create({ key: encodeUtf8('k'), rangeEnd: encodeUtf8('l') });
  send('Txn', TxnRequest, { success: [RequestOp.create({ requestDeleteRange }), rangeOp(ALL)] });
  settle();
  assert.equal(fixture.member.proposed.length, 4);
});

test('reads and writes with large responses wait for memory, and small ones pass', () => {
  const { fixture, responses, send, settle, fill } = setUp();
  const full = fill();
  const reads = [range(ALL), range({ key: 'k10' })].map((request) => send('Range', RangeRequest, request));
  const compare = [Compare.create({ key: encodeUtf8('k10'), target: CompareTarget.MOD, modRevision: 1 })];
  send('Txn', TxnRequest, { compare, success: [putOp('k10')], failure: [rangeOp({ key: 'k10' })] });
  send('Put', PutRequest, { key: encodeUtf8('k10'), prevKv: true });
  send('Put', PutRequest, { key: encodeUtf8('k10') });
  const small = send('Range', RangeRequest, range({ ...ALL, keysOnly: true }));
  settle();
  const { proposed } = fixture.member;
  assert.deepEqual(
    [reads.map(({ status }) => status), small.status, proposed.length],
    [[undefined, undefined], '0', 1],
  );
  full.unsentBytes = 0;
  settle();
  assert.deepEqual(
    [reads.map((call) => call.answer(RangeResponse).kvs.length), proposed.length],
    [[20, 1], 3],
  );
  for (const { waiter } of proposed) waiter.finish(14, 'timed out');
  assert.equal(responses.usedBytes, 0);
});

test('many ranges that together exceed the memory are all served', () => {
  const { responses, send, settle } = setUp();
  const calls = times(12, () => send('Range', RangeRequest, range(ALL)));
  settle();
  assert.deepEqual(
    [calls.map((call) => call.answer(RangeResponse).kvs.length), responses.usedBytes],
    [times(12, () => 20), 0],
  );
});

test('the values that a sort holds count, unless its limit drops them', () => {
  const { send, settle } = setUp();
  const sorted = { ...ALL, sortOrder: SortOrder.DESCEND, sortTarget: SortTarget.VALUE };
  const [whole, first] = [
    send('Range', RangeRequest, range(sorted)),
    send('Range', RangeRequest, range({ ...sorted, limit: 1 })),
  ];
  settle();
  assert.match(whole.status!, /^8 /);
  assert.equal(first.answer(RangeResponse).kvs.length, 1);
});

test('a transaction with more nested operations than memory allows is refused', () => {
  const { send } = setUp();
  const nested = (width: number) => ({
    success: times(width, () =>
      RequestOp.create({
        requestTxn: TxnRequest.create({ success: times(width, () => rangeOp({ key: 'a' })) }),
      }),
    ),
  });
  const statuses = [40, 20].map((width) => send('Txn', TxnRequest, nested(width)).status);
  assert.deepEqual(statuses, ['3 etcdserver: too many operations in txn request', undefined]);
});
