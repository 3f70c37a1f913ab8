import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  compare,
  putOp,
  rangeOp,
  StateMachineFixture,
} from '../../../tests/support/fixtures/state-machine/state-machine-fixture.ts';
import { concatBytes, Prng } from '../../base/stdx/index.ts';
import {
  CompareTarget,
  GuardedPutView,
  LeaseGrantRequest,
  RequestKind,
  TxnRequest,
} from '../../rpc/wire/index.ts';
import { checkTxn } from './check-request.ts';

const SEED = Number(process.env['QUOIN_SEED'] ?? 14);
const LEASE = 7n;
/** Field 15, which decoders skip but the view rejects. */
const UNKNOWN_FIELD = Uint8Array.of(0x78, 1);

function randomUpdate(prng: Prng, revision: number): Uint8Array {
  const key = (): string => prng.pick(['a', 'a', 'a', 'b']);
  const given = prng.pick([0, revision, revision, revision - 1]);
  const guard = prng.chance(0.7)
    ? { target: CompareTarget.MOD, modRevision: given }
    : { target: CompareTarget.CREATE, createRevision: given };
  const value = 'v'.repeat(prng.pick([0, 3, 200]));
  return TxnRequest.toBytes({
    compare: [compare({ key: key(), ...guard })],
    success: [putOp({ key: key(), value, lease: prng.pick([0n, 0n, LEASE, LEASE + 1n]) })],
    failure: prng.chance(0.5) ? [rangeOp({ key: key() })] : [],
  });
}

test('a guarded put has the same response and effect as the general transaction', () => {
  const prng = new Prng(SEED);
  const pair = [new StateMachineFixture(), new StateMachineFixture()] as const;
  const [direct, general] = pair;
  const view = new GuardedPutView();
  for (const f of pair)
    f.applyBytes(RequestKind.LEASE_GRANT, LeaseGrantRequest.toBytes({ id: LEASE, ttl: 9 }));
  for (let round = 0; round < 3000; round++) {
    const where = `seed ${SEED}, round ${round}`;
    if (prng.chance(0.1)) for (const f of pair) f.remove({ key: 'a' });
    const body = randomUpdate(prng, direct.store.revision);
    const other = concatBytes([body, UNKNOWN_FIELD]);
    assert.deepEqual([view.decode(body, 0, body.length), view.decode(other, 0, other.length)], [true, false]);
    const isAwaited = prng.chance(0.8);
    const response = direct.applyBytes(RequestKind.TXN, body, isAwaited);
    assert.deepEqual(response, general.applyBytes(RequestKind.TXN, other, isAwaited), where);
    const [one, two] = pair.map((f) => [f.all(), f.store.counters, f.machine.lessor.get(LEASE)!.items.size]);
    assert.deepEqual(one, two, where);
  }
  assert.ok(direct.store.counters.puts > 300, `${direct.store.counters.puts} have succeeded`);
});

test('the view decodes damaged requests like the codec, and what it accepts passes the static checks', () => {
  const prng = new Prng(SEED);
  const view = new GuardedPutView();
  let taken = 0;
  for (let round = 0; round < 50_000; round++) {
    const whole = randomUpdate(prng, prng.pick([1, 300]));
    const body = prng.chance(0.2) ? whole.subarray(0, prng.below(whole.length)) : whole;
    body[prng.below(Math.min(body.length, 24) + 1)] = prng.chance(0.5) ? prng.below(4) : prng.below(256);
    const buf = concatBytes([prng.bytes(3), body, prng.bytes(9)]);
    if (!view.decode(buf, 3, 3 + body.length)) continue;
    taken++;
    const where = `seed ${SEED}, round ${round}`;
    const request = TxnRequest.decode(body);
    const { put, revision } = view;
    const guard = view.isOfCreation
      ? { target: CompareTarget.CREATE, createRevision: revision }
      : { target: CompareTarget.MOD, modRevision: revision };
    const text = (start: number, end: number): string => String.fromCharCode(...buf.subarray(start, end));
    const value = text(put.valueStart, put.valueEnd);
    assert.deepEqual(request.compare, [compare({ key: text(view.keyStart, view.keyEnd), ...guard })], where);
    assert.deepEqual(
      request.success,
      [putOp({ key: text(put.keyStart, put.keyEnd), value, lease: put.lease })],
      where,
    );
    assert.equal(checkTxn(request, 1), undefined, where);
  }
  assert.ok(taken > 1000, `${taken} were taken`);
});
