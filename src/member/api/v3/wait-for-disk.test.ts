import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type FakeCall, ServiceFixture } from '../../../../tests/support/fixtures/api/service-fixture.ts';
import {
  ColdStore,
  KEYS,
  keyOf,
  OLD_REVISION,
  valueFor,
} from '../../../../tests/support/fixtures/mvcc/cold-store.ts';
import {
  accepted,
  bytes,
  compare,
  put,
  putOp,
  range,
  rangeOp,
  remove,
  txnOp,
} from '../../../../tests/support/fixtures/state-machine/state-machine-fixture.ts';
import {
  CompareResult,
  CompareTarget,
  DeleteRangeRequest,
  PutRequest,
  RangeRequest,
  RangeResponse,
  SortOrder,
  SortTarget,
  TxnRequest,
} from '../../../rpc/wire/index.ts';
import { LOADING_CALLS_MAX } from '../fairness/limits.ts';
import { kvService } from './kv/kv.ts';

const REFUSED = '14 there is no connection available';
const ALL = { key: 'k', rangeEnd: 'l' };

async function setUp({ isCold = true, voters = [1n, 2n, 3n] } = {}) {
  const cold = await ColdStore.open(isCold);
  const { machine } = cold.state;
  Object.defineProperty(machine, 'confState', { value: { voters } });
  const fixture = new ServiceFixture((context) => {
    Object.assign(context, { machine });
    const maintenance = { pacing: { noteDelay() {} } };
    const readBarrier = (next: (refusal: undefined) => void): void => next(undefined);
    Object.assign(context.member, { readsAreLocal: true, maintenance, clock: cold.clock, readBarrier });
    return kvService(context);
  });
  const get = (fields: Parameters<typeof range>[0], method = 'Range'): FakeCall =>
    fixture.call(`/etcdserverpb.KV/${method}`, RangeRequest, range(fields));
  const txn = (request: Partial<TxnRequest>): FakeCall =>
    fixture.call('/etcdserverpb.KV/Txn', TxnRequest, request);
  return { cold, fixture, get, txn };
}

type Setup = Awaited<ReturnType<typeof setUp>>;

const hasValue = (i: number) =>
  compare({ key: keyOf(i), target: CompareTarget.VALUE, value: valueFor(i, 2) });
const allDiffer = compare({
  ...ALL,
  target: CompareTarget.VALUE,
  result: CompareResult.NOT_EQUAL,
  value: 'x',
});

const READS: Record<string, (setup: Setup) => FakeCall> = {
  'a get': ({ get }) => get({ key: keyOf(1) }),
  'a get of a packed record': ({ get }) => get({ key: keyOf(3) }),
  'a get of an old revision without the value': ({ get }) =>
    get({ key: keyOf(1), revision: OLD_REVISION, keysOnly: true }),
  'a list': ({ get }) => get(ALL),
  'a list with a limit': ({ get }) => get({ ...ALL, limit: 70, revision: OLD_REVISION }),
  'a descending list': ({ get }) => get({ ...ALL, sortOrder: SortOrder.DESCEND }),
  'a list that is sorted by value': ({ get }) =>
    get({ ...ALL, sortOrder: SortOrder.ASCEND, sortTarget: SortTarget.VALUE, limit: 9 }),
  'a filtered list of an old revision': ({ get }) =>
    get({ ...ALL, revision: OLD_REVISION, minModRevision: 100 }),
  'a streamed get': ({ get }) => get({ key: keyOf(1) }, 'RangeStream'),
  'a streamed list': ({ get }) => get(ALL, 'RangeStream'),
  'a transaction on keys': ({ txn }) =>
    txn({ compare: [hasValue(1)], success: [rangeOp({ key: keyOf(2) })] }),
  'a transaction on intervals': ({ txn }) =>
    txn({
      compare: [allDiffer],
      success: [rangeOp({ ...ALL, revision: OLD_REVISION }), rangeOp({ key: keyOf(2) })],
    }),
};

/** Pieces of a stream may end anywhere. */
const contentOf = ({ status, messages }: FakeCall) => [
  status,
  Buffer.concat(messages)
    .toString('latin1')
    .match(/k\d{4}|\d:\d+\./g),
];

for (const [name, read] of Object.entries(READS)) {
  test(`${name} waits for the disk without the thread, and gives what it would from memory`, async () => {
    const [setup, warm] = [await setUp(), await setUp({ isCold: false })];
    const [call, expected] = [read(setup), read(warm)];
    await Promise.all([setup.cold.settle({ hangs: true }), warm.cold.settle()]);
    assert.deepEqual([call.finished, expected.status], [false, '0']);
    await setup.cold.settle();
    assert.deepEqual(contentOf(call), contentOf(expected));
    if (!name.includes('streamed')) assert.deepEqual(call.messages, expected.messages);
    assert.equal(setup.cold.cache.blockedReads, 0);
  });

  test(`${name} is refused once no load has ended for a second`, async () => {
    const setup = await setUp();
    const call = read(setup);
    for (const [ms, status] of [[0], [999], [1, REFUSED]] as const) {
      setup.cold.clock.advance(ms);
      await setup.cold.settle({ hangs: true });
      assert.equal(call.status, status);
    }
  });
}

const WRITES: Record<string, (setup: Setup) => FakeCall> = {
  'a put with prev_kv': ({ fixture }) =>
    fixture.call('/etcdserverpb.KV/Put', PutRequest, put({ key: keyOf(1), prevKv: true })),
  'a put that keeps the value': ({ fixture }) =>
    fixture.call('/etcdserverpb.KV/Put', PutRequest, put({ key: keyOf(1), ignoreValue: true })),
  'a deletion with prev_kv': ({ fixture }) =>
    fixture.call('/etcdserverpb.KV/DeleteRange', DeleteRangeRequest, remove({ ...ALL, prevKv: true })),
  'a compare of a value': ({ txn }) => txn({ compare: [hasValue(1)], success: [putOp({ key: 'new' })] }),
  'a nested compare of a value': ({ txn }) =>
    txn({ success: [txnOp({ compare: [hasValue(1)], success: [putOp({ key: 'new' })] })] }),
  "Kubernetes' update in a conflict": ({ txn }) => txn(update(1)),
};

const update = (modRevision: number): Partial<TxnRequest> => ({
  compare: [compare({ key: keyOf(1), target: CompareTarget.MOD, modRevision })],
  success: [putOp({ key: keyOf(1) })],
  failure: [rangeOp({ key: keyOf(1) })],
});

for (const [name, write] of Object.entries(WRITES)) {
  test(`${name} is proposed only after its load, and never after a refusal`, async () => {
    for (const hangs of [false, true]) {
      const setup = await setUp();
      const { cold, fixture } = setup;
      const call = write(setup);
      await cold.settle({ hangs: true });
      assert.equal(fixture.member.proposed.length, 0);
      if (hangs) cold.clock.advance(1000);
      await cold.settle({ hangs });
      await cold.settle();
      assert.deepEqual([call.status, fixture.member.proposed.length], hangs ? [REFUSED, 0] : [undefined, 1]);
      assert.equal(cold.cache.blockedReads, 0);
    }
  });
}

test('calls that need no load go on while the disk hangs', async () => {
  const { cold, fixture, get, txn } = await setUp();
  const waiting = get({ key: keyOf(2) });
  cold.clock.advance(1000);
  accepted(cold.state.put({ key: 'new', value: 'v' }));
  const calls = [get({ key: 'new' }), get({ ...ALL, keysOnly: true }), get({ key: keyOf(4) })];
  txn(update(cold.state.store.find(bytes(keyOf(1)), 0, 5)!.modRevision));
  await cold.settle({ hangs: true });
  assert.deepEqual(
    [waiting, ...calls].map(({ status }) => status),
    [REFUSED, '0', '0', REFUSED],
  );
  assert.equal(fixture.member.proposed.length, 1);
});

test('neither a slow disk nor the only voter refuses a call', async () => {
  for (const isAlone of [false, true]) {
    const { cold, get } = await setUp(isAlone ? { voters: [1n] } : {});
    const calls = [1, 2, 4, 5].map((i) => get({ key: keyOf(i) }));
    while (calls.some(({ finished }) => !finished)) {
      cold.clock.advance(isAlone ? 60_000 : 900);
      await cold.settle({ hangs: true });
      cold.reads.shift()?.();
      await cold.settle({ hangs: true });
    }
    assert.deepEqual(
      calls.map(({ status }) => status),
      ['0', '0', '0', '0'],
    );
  }
});

test('calls beyond the limit wait in a queue, and are served or refused with the others', async () => {
  for (const hangs of [false, true]) {
    const { cold, get } = await setUp();
    const calls = Array.from({ length: 3 * LOADING_CALLS_MAX }, (_, i) => get({ key: keyOf(i) }));
    await cold.settle({ hangs: true });
    if (hangs) cold.clock.advance(1000);
    await cold.settle({ hangs });
    assert.deepEqual([...new Set(calls.map(({ status }) => status))], [hangs ? REFUSED : '0']);
  }
});

test('nothing is loaded for a caller without the permission', async () => {
  const setup = await setUp();
  const { auth } = setup.cold.state.machine;
  for (const user of ['root', 'guest']) auth.addUser(user, bytes(''), true);
  auth.grantRole('root', 'root');
  auth.enable();
  Object.assign(setup.fixture.context, {
    logins: { known: () => ({ user: 'guest', revision: auth.revision }) },
  });
  const { call } = setup.fixture;
  setup.fixture.call = (path, type, request) => call.bind(setup.fixture)(path, type, request, { token: 't' });
  for (const send of [...Object.values(READS), ...Object.values(WRITES)]) send(setup);
  await setup.cold.settle();
  assert.deepEqual([setup.cold.cache.loadCount, setup.cold.cache.blockedReads], [0, 0]);
});

test('a list loads its next records together', async () => {
  const { cold, get } = await setUp();
  get(ALL);
  await cold.settle();
  assert.ok(cold.cache.loadsAtOnce > 32, `${cold.cache.loadsAtOnce} at once`);
});

test('a list begins again if its revision is compacted during a load', async () => {
  const { cold, get } = await setUp();
  const call = get(ALL);
  await cold.settle({ hangs: true });
  accepted(cold.state.remove({ key: keyOf(0) }));
  cold.state.store.compact(cold.state.store.revision);
  await cold.settle();
  assert.equal(call.answer(RangeResponse).kvs.length, KEYS - 1);
});

test("etcd's Go client is refused after a delay, so that its attempts outlast a hang of all disks", async () => {
  for (const fields of [{ key: keyOf(1) }, ALL]) {
    const { cold, fixture } = await setUp();
    const call = fixture.call('/etcdserverpb.KV/Range', RangeRequest, range(fields), {
      'client-api-version': '3.7',
    });
    for (const [ms, status] of [[0], [1000], [249], [1, REFUSED]] as const) {
      cold.clock.advance(ms);
      await cold.settle({ hangs: true });
      assert.equal(call.status, status);
    }
  }
});
