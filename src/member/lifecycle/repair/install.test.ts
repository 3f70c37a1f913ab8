import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Cluster } from '../../../store/membership/index.ts';
import { Persisted, readIdentity, readStampedState } from '../../../store/state-machine/index.ts';
import { MemoryBackend, stampOfNewLog } from '../../../store/storage/index.ts';
import { keepIdentity } from './install.ts';

test('a database whose log will be replaced loses only its stamp, so that a crash leaves no foreign log', async () => {
  const [backend, persisted] = [new MemoryBackend(), new Persisted(new Cluster())];
  persisted.identity = { clusterId: 1n, memberId: 2n };
  await backend.commit((tx) => persisted.write(tx, 5, 2, stampOfNewLog(2)));
  await keepIdentity(backend, persisted.identity);
  assert.deepEqual(readStampedState(backend), { index: 5, term: 2, stamp: undefined });
  assert.deepEqual(readIdentity(backend), persisted.identity);
});
