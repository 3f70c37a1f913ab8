import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeCall, ServiceFixture } from '../../../../../tests/support/fixtures/api/service-fixture.ts';
import { ManualClock } from '../../../../../tests/support/fixtures/manual-clock.ts';
import {
  accepted,
  range,
  rangeOp,
  shown,
} from '../../../../../tests/support/fixtures/state-machine/state-machine-fixture.ts';
import {
  RangeRequest,
  RangeResponse,
  SortOrder,
  SortTarget,
  TxnRequest,
} from '../../../../rpc/wire/index.ts';
import { RANGE_SLICED_ATTEMPTS } from '../limits.ts';
import { kvService } from './kv.ts';

const RANGE = '/etcdserverpb.KV/Range';
const VALUE_BYTES = 1000;

type Asked = Parameters<typeof range>[0];

/** A member with `count` keys of a kilobyte, k00000 and so on, whose turns the test takes. */
class Fixture extends ServiceFixture {
  readonly clock: ManualClock;

  constructor(count: number, responseBytesMax?: number) {
    const clock = new ManualClock();
    super(
      (context) => {
        Object.assign(context.member, { clock });
        return kvService(context);
      },
      responseBytesMax === undefined ? {} : { responseBytesMax },
    );
    this.clock = clock;
    this.member.readsAreLocal = true;
    for (let i = 0; i < count; i++) this.put(`k${String(i).padStart(5, '0')}`, 'v');
  }

  put(key: string, letter: string): void {
    accepted(this.state.put({ key, value: letter.repeat(VALUE_BYTES) }));
  }

  range(request: Partial<Asked>, call = new FakeCall()): FakeCall {
    this.callWith(call, RANGE, RangeRequest, range({ key: 'k', rangeEnd: 'l', ...request }));
    return call;
  }

  /** Takes turns until the call is answered; returns how many. */
  turnsOf(call: FakeCall): number {
    let turns = 0;
    for (; call.status === undefined; turns++) {
      assert.ok(turns < 10_000, 'the call is answered');
      if (!this.clock.runDeferred()) this.clock.advance(2);
    }
    return turns;
  }
}

test('a range or a transaction that the member has no memory for is refused, and names the limit', () => {
  const fixture = new Fixture(1000, 800_000);
  const [whole, part, txn] = [fixture.range({}), fixture.range({ limit: 400 }), new FakeCall()];
  const success = [rangeOp({ key: 'k', rangeEnd: 'l', limit: 400, serializable: true })];
  fixture.callWith(txn, '/etcdserverpb.KV/Txn', TxnRequest, TxnRequest.create({ success }));
  for (const call of [whole, part, txn]) fixture.turnsOf(call);
  assert.match(JSON.stringify(whole.status), /larger than max .* 600000 bytes/);
  assert.match(JSON.stringify(txn.status), /larger than max .* 200000 bytes/);
  assert.equal(part.answer(RangeResponse).kvs.length, 400);
});

test('a long range takes several event-loop iterations, and does not show later writes', () => {
  const fixture = new Fixture(5000);
  const call = fixture.range({});
  assert.equal(call.status, undefined);
  fixture.put('k00000', 'x');
  fixture.put('k04999', 'x');
  fixture.put('k9', 'x');
  const turns = fixture.turnsOf(call);
  assert.ok(turns >= 4, `${turns} turns`);
  const { header, kvs, count, more } = call.answer(RangeResponse);
  assert.deepEqual([header!.revision, kvs.length, count, more], [5001, 5000, 5000, false]);
  assert.ok(kvs.every(({ value }) => value.length === VALUE_BYTES && value[0] === 0x76));
});

test('a short range overtakes long ones, and concurrent ranges share the time', () => {
  const fixture = new Fixture(3000);
  const long = [fixture.range({}), fixture.range({}), fixture.range({})];
  const short = fixture.range({ limit: 3 });
  const single = fixture.range({ key: 'k00007', rangeEnd: '' });
  assert.deepEqual([short.status, single.status], ['0', '0']);
  assert.deepEqual(
    long.map((call) => call.status),
    [undefined, undefined, undefined],
  );
  const many = Array.from({ length: 40 }, () => fixture.range({ limit: 50 }));
  const atOnce = many.filter((call) => call.status !== undefined).length;
  assert.ok(atOnce > 5 && atOnce < 40, `${atOnce} of them were answered at once`);
  for (const call of [...many, ...long]) {
    fixture.turnsOf(call);
    assert.equal(call.answer(RangeResponse).count, 3000);
  }
});

test('limit, count, filter and order are those of a short one', () => {
  const fixture = new Fixture(3000);
  for (let i = 0; i < 100; i++) fixture.put(`k0${1000 + i}`, 'w');
  const ask = (request: Partial<Asked>): { keys: string[]; count: number; more: boolean } => {
    const call = fixture.range({ ...request, keysOnly: true });
    fixture.turnsOf(call);
    const { kvs, count, more } = call.answer(RangeResponse);
    return { keys: kvs.map((kv) => shown(kv).slice(0, 6)), count, more };
  };
  const limited = ask({ limit: 2000 });
  assert.deepEqual([limited.keys.length, limited.count, limited.more], [2000, 3000, true]);
  const newest = ask({ sortOrder: SortOrder.DESCEND, sortTarget: SortTarget.MOD, limit: 2 });
  assert.deepEqual(newest, { keys: ['k01099', 'k01098'], count: 3000, more: true });
  const last = ask({ sortOrder: SortOrder.DESCEND, sortTarget: SortTarget.KEY });
  assert.deepEqual([last.keys[0], last.keys.length], ['k02999', 3000]);
  assert.equal(ask({ minModRevision: 3002 }).keys.length, 100);
  const counted = fixture.range({ countOnly: true, revision: 3001 });
  fixture.turnsOf(counted);
  assert.equal(counted.answer(RangeResponse).count, 3000);
});

test('a compaction restarts a range in progress, or fails it if it names a revision', () => {
  const fixture = new Fixture(3000);
  const newest = fixture.range({});
  const old = fixture.range({ revision: 2999 });
  fixture.put('k00000', 'x');
  const { store } = fixture.state.machine;
  store.compact(store.revision);
  fixture.turnsOf(newest);
  assert.equal(newest.answer(RangeResponse).header!.revision, 3002);
  fixture.turnsOf(old);
  assert.equal(old.status, '11 etcdserver: mvcc: required revision has been compacted');
});

test('a range completes although the store is compacted in every iteration', () => {
  const fixture = new Fixture(3000);
  const call = fixture.range({});
  let turns = 0;
  while (call.status === undefined) {
    fixture.put('k00000', 'x');
    const { store } = fixture.state.machine;
    store.compact(store.revision);
    fixture.clock.runDeferred();
    turns++;
  }
  assert.equal(call.answer(RangeResponse).kvs.length, 3000);
  assert.ok(turns <= 3 * (RANGE_SLICED_ATTEMPTS + 1), `${turns} turns`);
});

test('a cancelled range stops working, and one without memory waits for it', () => {
  const fixture = new Fixture(3000);
  const left = fixture.range({});
  left.finished = true;
  fixture.clock.runDeferred();
  assert.equal(fixture.clock.runDeferred(), false);
  let next: (() => void) | undefined;
  class FullCall extends FakeCall {
    override hasRoom = false;
    override whenRoom(go: () => void): void {
      next = go;
    }
  }
  const full = new FullCall();
  fixture.range({}, full);
  while (fixture.clock.runDeferred());
  assert.equal(full.status, undefined);
  full.hasRoom = true;
  next!();
  fixture.turnsOf(full);
  assert.equal(full.answer(RangeResponse).kvs.length, 3000);
});
