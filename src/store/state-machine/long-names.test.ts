import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeUtf8 } from '../../base/stdx/index.ts';
import { AuthStore } from '../auth/index.ts';
import { MemoryBackend } from '../storage/index.ts';
import { PersistedAuth } from './persisted-auth.ts';

/** Restores the auth store as a restart would. */
function restored(backend: MemoryBackend): AuthStore {
  const auth = new AuthStore();
  new PersistedAuth(auth).restore(backend);
  return auth;
}

test('users and roles with names of any length are kept, changed and forgotten', async () => {
  const backend = new MemoryBackend();
  const auth = new AuthStore();
  const persisted = new PersistedAuth(auth);
  const names = [1, 1900, 1901, 5000, 32_768].map((length) => 'n'.repeat(length));
  const wide = 'ü'.repeat(951);
  for (const name of [...names, wide]) {
    auth.addUser(name, encodeUtf8('hash'), false);
    auth.addRole(name);
  }
  await backend.commit((tx) => persisted.write(tx));
  assert.deepEqual(restored(backend).userNames(), auth.userNames());
  assert.deepEqual(restored(backend).roleNames(), auth.roleNames());
  assert.equal(auth.userNames().length, names.length + 1);

  auth.grantRole(names[3]!, names[4]!);
  auth.deleteUser(names[2]!);
  auth.deleteRole(wide);
  await backend.commit((tx) => persisted.write(tx));
  assert.deepEqual(restored(backend).user(names[3]!)!.roles, [names[4]]);
  assert.deepEqual(restored(backend).userNames(), auth.userNames());
  assert.deepEqual(restored(backend).roleNames(), auth.roleNames());

  for (const name of auth.userNames()) auth.deleteUser(name);
  await backend.commit((tx) => persisted.write(tx));
  assert.deepEqual(restored(backend).userNames(), []);
});
