import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StateMachineFixture } from '../../../tests/support/fixtures/state-machine/state-machine-fixture.ts';
import { EMPTY_BYTES, encodeUtf8 } from '../../base/stdx/index.ts';
import { EntryKind } from '../../raft/index.ts';
import {
  encodeReplicatedRequest,
  LeaseGrantRequest,
  LeaseRevokeRequest,
  PutRequest,
  Reason,
  type Refusal,
  ReplicatedRequestView,
  RequestKind,
} from '../../rpc/wire/index.ts';

const WITH_KEY = 1n;
const WITHOUT_KEYS = 2n;

/** Returns the outcome of a revocation whose credentials have an old auth revision. */
function revoke(usesEtcdFormat: boolean, id: bigint, user?: string): Refusal | undefined {
  const state = new StateMachineFixture(undefined, usesEtcdFormat ? 'etcd' : 'quoin');
  const { machine } = state;
  for (const lease of [WITH_KEY, WITHOUT_KEYS])
    state.applyBytes(RequestKind.LEASE_GRANT, LeaseGrantRequest.toBytes({ id: lease, ttl: 60 }));
  const put = PutRequest.create({ key: encodeUtf8('k'), lease: WITH_KEY });
  state.applyBytes(RequestKind.PUT, PutRequest.toBytes(put));
  for (const name of ['root', 'admin', 'ann']) machine.auth.addUser(name, EMPTY_BYTES, true);
  for (const name of ['root', 'admin']) machine.auth.grantRole(name, 'root');
  machine.auth.enable();
  const credentials = user === undefined ? undefined : { username: encodeUtf8(user), authRevision: 2 };
  const body = LeaseRevokeRequest.toBytes({ id });
  const data = encodeReplicatedRequest(RequestKind.LEASE_REVOKE, 1, credentials, body, 0, body.length);
  const request = new ReplicatedRequestView();
  request.decode(data);
  const entry = { index: machine.appliedIndex + 1, term: machine.appliedTerm, kind: EntryKind.NORMAL, data };
  return machine.apply(entry, request, undefined);
}

test('in etcd’s log leases are revoked as its members revoke them', () => {
  assert.equal(revoke(true, WITH_KEY, 'admin'), undefined);
  assert.equal(revoke(true, WITHOUT_KEYS), undefined);
  assert.equal(revoke(true, WITH_KEY, 'ann'), Reason.AUTH_OLD_REVISION);
  assert.equal(revoke(true, WITH_KEY), Reason.USER_EMPTY);
});

test('in release 0.1’s log they are refused as it refuses them', () => {
  assert.equal(revoke(false, WITH_KEY, 'admin'), Reason.AUTH_OLD_REVISION);
  assert.equal(revoke(false, WITHOUT_KEYS), Reason.USER_EMPTY);
});
