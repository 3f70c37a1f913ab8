import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ServiceFixture } from '../../../../../tests/support/fixtures/api/service-fixture.js';
import { SlowBackend } from '../../../../../tests/support/fixtures/mvcc/slow-backend.js';
import {
  accepted,
  range,
  StateMachineFixture,
} from '../../../../../tests/support/fixtures/state-machine/state-machine-fixture.js';
import { RangeRequest, RangeResponse, RangeStreamResponse, SortOrder } from '../../../../rpc/wire/index.js';
import { kvService } from './kv.js';

const KEYS = 1500;
const TURNS_MAX = 10_000;
const RANGE = '/etcdserverpb.KV/Range';
const STREAM = '/etcdserverpb.KV/RangeStream';

const keyOf = (i: number): string => `k${String(i).padStart(4, '0')}`;
const nextTurn = () => new Promise((resolve) => setImmediate(resolve));

/** A member that has just started, so that all its records are on the disk. */
async function setUp() {
  const backend = new SlowBackend();
  const writer = new StateMachineFixture(backend);
  for (let i = 0; i < KEYS; i++) accepted(writer.put({ key: keyOf((i * 7) % KEYS), value: 'v'.repeat(500) }));
  await writer.store.flush(() => {});
  const state = new StateMachineFixture(backend);
  const pacing = { delays: 0, noteDelay: () => void pacing.delays++ };
  const fixture = new ServiceFixture((context) => {
    Object.assign(context, { machine: state.machine });
    const clock = { now: () => 0, defer: setImmediate };
    Object.assign(context.member, { readsAreLocal: true, maintenance: { pacing }, clock });
    return kvService(context);
  });
  const list = async (path: string, request: Partial<Parameters<typeof range>[0]> = {}) => {
    const call = fixture.call(
      path,
      RangeRequest,
      range({ key: 'k', rangeEnd: 'l', serializable: true, ...request }),
    );
    for (let turn = 0; turn < TURNS_MAX && !call.finished; turn++) await nextTurn();
    const kvs = call.messages.flatMap(
      (message) =>
        (path === RANGE ? RangeResponse.decode(message) : RangeStreamResponse.decode(message).rangeResponse!)
          .kvs,
    );
    return { status: call.status, keys: kvs.map(({ key }) => Buffer.from(key).toString()) };
  };
  return { backend, state, pacing, list };
}

const ALL = Array.from({ length: KEYS }, (_, i) => keyOf(i));

for (const [name, path, request, keys] of [
  ['a range', RANGE, {}, ALL],
  ['a range with a limit', RANGE, { limit: 700 }, ALL.slice(0, 700)],
  ['a sorted range', RANGE, { sortOrder: SortOrder.DESCEND }, [...ALL].reverse()],
  ['a range stream', STREAM, {}, ALL],
] as const) {
  test(`${name} waits for the disk in the background, and makes background work back off`, async () => {
    const { backend, pacing, list } = await setUp();
    assert.deepEqual(await list(path, request), { status: '0', keys });
    assert.ok(backend.blockedReads <= 4, `${backend.blockedReads} reads blocked the thread`);
    assert.equal(backend.loaded.size, keys.length, 'nothing is loaded in vain');
    assert.ok(pacing.delays > 0);
  });
}

test('ranges stop prefetching once their records are in memory', async () => {
  const { backend, pacing, list } = await setUp();
  await list(RANGE);
  const [prefetches, { delays }] = [backend.prefetches, pacing];
  for (let i = 0; i < 3; i++) assert.deepEqual((await list(RANGE)).keys, ALL);
  assert.deepEqual([backend.prefetches, pacing.delays], [prefetches + 1, delays]);
});

test('a range that is slow for another reason than the disk prefetches nothing', async () => {
  const { backend, list } = await setUp();
  backend.isOnlySlow = true;
  assert.deepEqual((await list(RANGE)).keys, ALL);
  assert.equal(backend.prefetches, 0);
});

test('a range begins again if its revision is compacted during a prefetch', async () => {
  const { backend, state, list } = await setUp();
  const listed = list(RANGE);
  for (let turn = 0; turn < TURNS_MAX && backend.prefetches === 0; turn++) await nextTurn();
  assert.equal(backend.prefetches, 1);
  accepted(state.remove({ key: keyOf(0) }));
  state.store.compact(state.store.revision);
  assert.deepEqual((await listed).keys, ALL.slice(1));
});
