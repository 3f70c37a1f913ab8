import assert from 'node:assert/strict';
import { test } from 'node:test';
import { comparePermissions } from '../../../tests/support/fixtures/state-machine/permissions-model.ts';
import { EMPTY_BYTES, encodeUtf8 } from '../../base/stdx/index.ts';
import { Compare, PutRequest, RangeRequest, RequestOp, TxnRequest } from '../../rpc/wire/index.ts';
import { AuthStore } from '../auth/index.ts';
import { Permissions } from './permissions.ts';

const bytes = encodeUtf8;

/** A user who may read and write `mine/`, and nothing else. */
function fenced(leaseKeys: Record<string, readonly string[]> = {}) {
  const auth = new AuthStore();
  auth.addUser('root', EMPTY_BYTES, false);
  auth.grantRole('root', 'root');
  auth.addUser('u', EMPTY_BYTES, false);
  auth.addRole('r');
  auth.grantRole('u', 'r');
  auth.grantPermission('r', { access: 'readwrite', key: bytes('mine/'), rangeEnd: bytes('mine0') });
  auth.enable();
  const permissions = new Permissions(auth, { keysOf: (lease) => leaseKeys[String(lease)]?.map(bytes) });
  return { permissions, caller: { user: 'u', revision: auth.revision } };
}

const put = (key: string, rest: Partial<PutRequest> = {}) => PutRequest.create({ key: bytes(key), ...rest });
const nest = (op: RequestOp) =>
  TxnRequest.create({ success: [RequestOp.create({ requestTxn: TxnRequest.create({ failure: [op] }) })] });

test('the walk equals the naive model', () => {
  const seed = 1;
  const { allowed, denied } = comparePermissions(seed, 20_000);
  assert.ok(allowed > 2000 && denied > 2000, 'both outcomes are common');
});

test('a nested transaction gives nothing away', () => {
  const { permissions, caller } = fenced();
  const read = RequestOp.create({ requestRange: RangeRequest.create({ key: bytes('theirs') }) });
  assert.equal(permissions.txn(caller, nest(read)), 'permission-denied');
  assert.equal(
    permissions.txn(caller, nest(RequestOp.create({ requestPut: put('theirs') }))),
    'permission-denied',
  );
  const compare = TxnRequest.create({ compare: [Compare.create({ key: bytes('theirs') })] });
  assert.equal(permissions.txn(caller, compare), 'permission-denied');
  assert.equal(permissions.txn(caller, nest(RequestOp.create({ requestPut: put('mine/a') }))), undefined);
});

test('a previous value is a read', () => {
  const auth = new AuthStore();
  auth.addUser('root', EMPTY_BYTES, false);
  auth.grantRole('root', 'root');
  auth.addUser('w', EMPTY_BYTES, false);
  auth.addRole('r');
  auth.grantRole('w', 'r');
  auth.grantPermission('r', { access: 'write', key: bytes('a'), rangeEnd: EMPTY_BYTES });
  auth.enable();
  const permissions = new Permissions(auth, { keysOf: () => undefined });
  const caller = { user: 'w', revision: auth.revision };
  assert.equal(permissions.put(caller, put('a')), undefined);
  assert.equal(permissions.put(caller, put('a', { prevKv: true })), 'permission-denied');
  const all = { key: bytes('a'), rangeEnd: EMPTY_BYTES };
  assert.equal(permissions.deleteRange(caller, { ...all, prevKv: false }), undefined);
  assert.equal(permissions.deleteRange(caller, { ...all, prevKv: true }), 'permission-denied');
});

test("a lease with others' keys can be neither joined, nor kept, nor revoked, nor looked into", () => {
  const { permissions, caller } = fenced({ 7: ['mine/a', 'theirs'], 8: ['mine/a'] });
  assert.equal(permissions.put(caller, put('mine/b', { lease: 7n })), 'permission-denied');
  assert.equal(permissions.put(caller, put('mine/b', { lease: 8n })), undefined);
  assert.equal(
    permissions.put(caller, put('mine/b', { lease: 9n })),
    undefined,
    'that it is missing is said later',
  );
  assert.equal(permissions.changeLease(caller, 7n), 'permission-denied');
  assert.equal(permissions.changeLease(caller, 8n), undefined);
  assert.equal(permissions.readLeaseKeys(caller, 7n), 'permission-denied');
  assert.equal(permissions.changeLease(undefined, 8n), 'user-empty');
  assert.equal(permissions.changeLease({ user: 'root', revision: caller.revision }, 7n), undefined);
});

test('an open interval is more than its first key', () => {
  const { permissions, caller } = fenced();
  const open = { key: bytes('mine/'), rangeEnd: new Uint8Array([0]) };
  assert.equal(permissions.range(caller, open), 'permission-denied');
  assert.equal(permissions.range(caller, { key: bytes('mine/'), rangeEnd: bytes('mine0') }), undefined);
});

test('an empty transaction needs no user', () => {
  const { permissions } = fenced();
  assert.equal(permissions.txn(undefined, TxnRequest.create({})), undefined);
});

test('a transaction without keys is rejected with outdated credentials', () => {
  const { permissions, caller } = fenced();
  assert.equal(permissions.txn(caller, TxnRequest.create({})), undefined);
  assert.equal(permissions.upToDate(caller), undefined);
  assert.equal(permissions.upToDate(undefined), undefined);
  assert.equal(permissions.upToDate({ ...caller, revision: caller.revision - 1 }), 'old-revision');
});
