import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  bytes,
  putOp,
  rangeOp,
  remove,
  StateMachineFixture,
  txnOp,
} from '../../../tests/support/fixtures/state-machine/state-machine-fixture.ts';
import { EMPTY_BYTES } from '../../base/stdx/index.ts';
import {
  AlarmAction,
  AlarmRequest,
  AlarmType,
  DeleteRangeRequest,
  encodeReplicatedRequest,
  ReplicatedRequestView,
  RequestKind,
  type RequestOp,
  TxnRequest,
} from '../../rpc/wire/index.ts';
import { contestedProposal } from './contested-requests.ts';

const PEER = 5n;
const LEASE = 7n;

/** The user `app` may write, but not read, the key `mine`. Root has a key under the lease. */
function member(release: string | undefined): StateMachineFixture {
  const fixture = new StateMachineFixture();
  const { auth, lessor, etcdPeers } = fixture.machine;
  lessor.grant(LEASE, 100);
  fixture.put({ key: 'roots', lease: LEASE });
  auth.addRole('app');
  auth.grantPermission('app', { access: 'write', key: bytes('mine'), rangeEnd: EMPTY_BYTES });
  for (const name of ['root', 'app']) {
    auth.addUser(name, EMPTY_BYTES, true);
    auth.grantRole(name, name);
  }
  auth.enable();
  etcdPeers.noteConnected(PEER, release);
  return fixture;
}

const txnOf = (op: RequestOp): Uint8Array => TxnRequest.toBytes(TxnRequest.create({ success: [op] }));

function isCarriedOut(
  fixture: StateMachineFixture,
  kind: RequestKind,
  body: Uint8Array,
  isFromEtcd = true,
): boolean {
  const { machine } = fixture;
  const credentials = { username: bytes('app'), authRevision: machine.auth.revision };
  const data = encodeReplicatedRequest(kind, 0, credentials, body, 0, body.length);
  const request = new ReplicatedRequestView();
  request.decode(data);
  request.isFromEtcd = isFromEtcd;
  return machine.apply(fixture.entry(data), request, undefined) === undefined;
}

function raiseNoSpace(fixture: StateMachineFixture): void {
  fixture.applyBytes(
    RequestKind.ALARM,
    AlarmRequest.toBytes({ action: AlarmAction.ACTIVATE, memberId: 1n, alarm: AlarmType.NOSPACE }),
  );
}

const NESTED = txnOf(txnOp({ success: [putOp({ key: 'other' })] }));
const WITH_LEASE = txnOf(putOp({ key: 'mine', lease: LEASE }));
const WITH_PREVIOUS = txnOf(putOp({ key: 'mine', prevKv: true }));
const FORBIDDEN = txnOf(putOp({ key: 'other' }));

test('a transaction is checked as the release of the etcd peers checks it', () => {
  const expected = {
    '3.5.27': [true, true, true, false],
    '3.5.28': [false, true, true, false],
    '3.5.30': [false, false, false, false],
    '3.6.8': [true, true, true, false],
    '3.6.10': [false, true, true, false],
    '3.6.11': [false, false, false, false],
    '3.7.0': [false, false, false, false],
  };
  for (const [release, outcomes] of Object.entries(expected)) {
    const found = [NESTED, WITH_LEASE, WITH_PREVIOUS, FORBIDDEN].map((body) =>
      isCarriedOut(member(release), RequestKind.TXN, body),
    );
    assert.deepEqual(found, outcomes, release);
  }
  assert.equal(isCarriedOut(member(undefined), RequestKind.TXN, NESTED), false, 'without etcd');
});

test("after the last etcd member is swapped, its entries keep its rules and Quoin's do not", async () => {
  const before = member('3.5.16');
  before.machine.etcdPeers.noteConnected(PEER, undefined);
  await before.store.flush((tx) => before.machine.persist(tx));
  const restarted = new StateMachineFixture(before.backend);
  assert.equal(isCarriedOut(restarted, RequestKind.TXN, NESTED, true), true);
  assert.equal(isCarriedOut(restarted, RequestKind.TXN, NESTED, false), false);
});

test('a contested request is never proposed, whatever the peers run', () => {
  const { machine } = member('3.5.16');
  const caller = { user: 'app', revision: machine.auth.revision };
  const refusals = [NESTED, WITH_LEASE, WITH_PREVIOUS, FORBIDDEN].map(
    (body) => contestedProposal(machine, RequestKind.TXN, caller, body, 0, body.length)?.message,
  );
  const denied = 'etcdserver: permission denied';
  assert.deepEqual(refusals, [denied, denied, denied, undefined]);
});

test('a transaction with a forbidden range is never proposed, because etcd members would drop the range', () => {
  const { machine } = member('3.5.30');
  const caller = { user: 'app', revision: machine.auth.revision };
  const body = TxnRequest.toBytes(
    TxnRequest.create({ success: [putOp({ key: 'mine' }), rangeOp({ key: 'other' })] }),
  );
  const refusal = contestedProposal(machine, RequestKind.TXN, caller, body, 0, body.length);
  assert.equal(refusal?.message, 'etcdserver: permission denied');
});

test('a backward range is never proposed if a permission lies between its ends', () => {
  const { machine } = member(undefined);
  for (const key of ['b', 'd'])
    machine.auth.grantPermission('app', { access: 'readwrite', key: bytes(key), rangeEnd: EMPTY_BYTES });
  const refusalOf = (user: string, rangeEnd: string): string | undefined => {
    const body = txnOf(txnOp({ success: [putOp({ key: 'mine' }), rangeOp({ key: 'd', rangeEnd })] }));
    const caller = { user, revision: machine.auth.revision };
    return contestedProposal(machine, RequestKind.TXN, caller, body, 0, body.length)?.message;
  };
  for (const rangeEnd of ['a', 'b'])
    assert.match(refusalOf('app', rangeEnd) ?? '', /range end is before the key/);
  assert.deepEqual(
    [refusalOf('app', 'c'), refusalOf('app', 'd'), refusalOf('root', 'a')],
    [undefined, undefined, undefined],
  );
});

test('under NOSPACE a nested put passes as it does on the peers', () => {
  const nested = txnOf(txnOp({ success: [putOp({ key: 'mine' })] }));
  for (const [release, outcome] of [
    ['3.5.32', true],
    ['3.5.33', false],
    ['3.7.0', true],
    ['3.7.1', false],
  ] as const) {
    const fixture = member(release);
    raiseNoSpace(fixture);
    assert.equal(isCarriedOut(fixture, RequestKind.TXN, nested), outcome, release);
    assert.equal(isCarriedOut(fixture, RequestKind.TXN, txnOf(putOp({ key: 'mine' }))), false, release);
  }
});

test('etcd before 3.5.36 checks no permissions under an alarm, until it restarts', () => {
  const deletion = DeleteRangeRequest.toBytes(remove({ key: 'other' }));
  const fixture = member('3.5.30');
  assert.equal(isCarriedOut(fixture, RequestKind.DELETE_RANGE, deletion), false);
  raiseNoSpace(fixture);
  assert.equal(isCarriedOut(fixture, RequestKind.DELETE_RANGE, deletion), true);
  fixture.machine.etcdPeers.noteConnected(PEER, '3.5.30');
  assert.equal(isCarriedOut(fixture, RequestKind.DELETE_RANGE, deletion), false);
  for (const newer of ['3.5.36', '3.6.0'].map(member)) {
    raiseNoSpace(newer);
    assert.equal(isCarriedOut(newer, RequestKind.DELETE_RANGE, deletion), false);
  }
});
