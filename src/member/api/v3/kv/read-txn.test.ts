import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeCall, ServiceFixture } from '../../../../../tests/support/fixtures/api/service-fixture.ts';
import { ManualClock } from '../../../../../tests/support/fixtures/manual-clock.ts';
import {
  accepted,
  compare,
  rangeOp,
} from '../../../../../tests/support/fixtures/state-machine/state-machine-fixture.ts';
import { CompareResult, CompareTarget, TxnRequest, TxnResponse } from '../../../../rpc/wire/index.ts';
import { Reason } from '../../../../rpc/wire/refusal.ts';
import { RANGE_SLICED_ATTEMPTS } from '../limits.ts';
import { kvService } from './kv.ts';

const KEYS = 5000;
const ALL = { key: 'k', rangeEnd: 'l' };

/** A member with keys k0000 and so on, whose turns the test takes. */
class Fixture extends ServiceFixture {
  readonly clock: ManualClock;

  constructor() {
    const clock = new ManualClock();
    super((context) => {
      Object.assign(context.member, { clock });
      return kvService(context);
    });
    this.clock = clock;
    for (let i = 0; i < KEYS; i++) this.put(`k${String(i).padStart(4, '0')}`);
  }

  put(key: string): void {
    accepted(this.state.put({ key, value: 'v' }));
  }

  txn(request: Partial<TxnRequest>): FakeCall {
    const call = new FakeCall();
    this.callWith(call, '/etcdserverpb.KV/Txn', TxnRequest, TxnRequest.create(request));
    return call;
  }

  /** Takes turns until the call is answered; returns how many. */
  turnsOf(call: FakeCall, between: () => void = () => {}): number {
    let turns = 0;
    for (; call.status === undefined; turns++) {
      between();
      assert.ok(this.clock.runDeferred(), 'there is work left');
    }
    return turns;
  }
}

test('a long transaction takes several iterations, and reads at one revision', () => {
  const fixture = new Fixture();
  const call = fixture.txn({
    // True before the first change behind it, which comes between two slices.
    compare: [
      compare({ ...ALL, target: CompareTarget.VERSION, version: 1, result: CompareResult.EQUAL }),
      compare({ key: 'm', target: CompareTarget.VERSION, version: 0, result: CompareResult.EQUAL }),
    ],
    success: [
      rangeOp({ ...ALL, serializable: true }),
      rangeOp({ ...ALL, countOnly: true, serializable: true }),
      rangeOp({ key: 'm', serializable: true }),
    ],
  });
  let writes = 0;
  const turns = fixture.turnsOf(call, () => {
    fixture.put(`k${4999 - writes}`);
    fixture.put('m');
    fixture.put(`k9${writes++}`);
  });
  assert.ok(turns >= 5, `${turns} turns`);
  const { header, succeeded, responses } = call.answer(TxnResponse);
  const [range, count, none] = responses.map(({ responseRange }) => responseRange!);
  assert.deepEqual([header!.revision, succeeded], [KEYS + 1, true]);
  assert.deepEqual([range!.kvs.length, range!.count, count!.count, none!.count], [KEYS, KEYS, KEYS, 0]);
  assert.ok(range!.kvs.every(({ version }) => version === 1));
});

test('it begins again when a compaction overtakes it, and comes to an end all the same', () => {
  const fixture = new Fixture();
  const call = fixture.txn({ success: [rangeOp({ ...ALL, serializable: true })] });
  let compactions = 0;
  fixture.turnsOf(call, () => {
    fixture.put('k0000');
    accepted(fixture.state.compact(fixture.state.store.revision));
    compactions++;
  });
  assert.equal(compactions, RANGE_SLICED_ATTEMPTS);
  assert.equal(call.answer(TxnResponse).responses[0]!.responseRange!.count, KEYS);
  const past = fixture.txn({ success: [rangeOp({ ...ALL, revision: 2, serializable: true })] });
  fixture.turnsOf(past);
  assert.equal(past.status, `${Reason.COMPACTED.code} ${Reason.COMPACTED.message}`);
});
