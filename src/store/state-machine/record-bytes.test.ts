import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  accepted,
  bytes,
  put,
  StateMachineFixture,
} from '../../../tests/support/fixtures/state-machine/state-machine-fixture.ts';
import {
  AuthRoleAddRequest,
  AuthRoleDeleteRequest,
  AuthRoleGrantPermissionRequest,
  AuthUserAddRequest,
  AuthUserDeleteRequest,
  LeaseGrantRequest,
  LeaseRevokeRequest,
  PutRequest,
  RequestKind,
} from '../../rpc/wire/index.ts';

test('the bytes of the records follow keys, leases, users and roles, and a restart finds the same', async () => {
  const fixture = new StateMachineFixture();
  const { machine, store, backend } = fixture;
  const growth = async (kind: RequestKind, body: Uint8Array): Promise<number> => {
    const before = machine.recordBytes;
    accepted(fixture.applyBytes(kind, body));
    await store.flush((tx) => machine.persist(tx));
    assert.equal(new StateMachineFixture(backend).machine.recordBytes, machine.recordBytes);
    return machine.recordBytes - before;
  };
  const name = 'n'.repeat(100);
  const user = AuthUserAddRequest.create({ name, options: { noPassword: true } });
  const perm = { permType: 0, key: bytes('k'.repeat(200)), rangeEnd: bytes('') };
  const keyBytes = await growth(
    RequestKind.PUT,
    PutRequest.toBytes(put({ key: 'k', value: 'v'.repeat(500) })),
  );
  assert.ok(keyBytes > 500);
  assert.ok((await growth(RequestKind.LEASE_GRANT, LeaseGrantRequest.toBytes({ id: 7n, ttl: 60 }))) > 8);
  assert.ok((await growth(RequestKind.AUTH_USER_ADD, AuthUserAddRequest.toBytes(user))) > 100);
  assert.ok((await growth(RequestKind.AUTH_ROLE_ADD, AuthRoleAddRequest.toBytes({ name }))) > 100);
  const grant = AuthRoleGrantPermissionRequest.toBytes({ name, perm });
  assert.ok((await growth(RequestKind.AUTH_ROLE_GRANT_PERMISSION, grant)) > 200);
  await growth(RequestKind.LEASE_REVOKE, LeaseRevokeRequest.toBytes({ id: 7n }));
  await growth(RequestKind.AUTH_USER_DELETE, AuthUserDeleteRequest.toBytes({ name }));
  await growth(RequestKind.AUTH_ROLE_DELETE, AuthRoleDeleteRequest.toBytes({ role: name }));
  assert.equal(machine.recordBytes, keyBytes);
});

test('records of half a page are counted as they are written, restored and compacted', async () => {
  const fixture = new StateMachineFixture();
  const { machine, store, backend } = fixture;
  for (let length = 1980; length < 2010; length++) fixture.put({ key: 'k', value: 'v'.repeat(length) });
  await store.flush((tx) => machine.persist(tx));
  assert.deepEqual([store.halfPageRecords, new StateMachineFixture(backend).store.halfPageRecords], [3, 3]);
  accepted(fixture.compact(store.revision));
  while (store.compactSome(1000));
  assert.equal(store.halfPageRecords, 0);
});
