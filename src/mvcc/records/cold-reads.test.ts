import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SlowBackend } from '../../../tests/support/mvcc/slow-backend.js';
import { accepted, StateMachineFixture } from '../../../tests/support/state-machine/state-machine-fixture.js';
import { PASS_CHECK_BYTES } from '../limits.js';

const RECORDS = 2000;
const VALUE_BYTES = 1000;

async function restarted() {
  const backend = new SlowBackend();
  const writer = new StateMachineFixture(backend);
  for (let i = 0; i < RECORDS; i++) accepted(writer.put({ key: 'k', value: 'v'.repeat(VALUE_BYTES) }));
  await writer.store.flush(() => {});
  return { backend, store: new StateMachineFixture(backend).store };
}

test('a pass over the history reads ahead while it waits for the disk, and only then', async () => {
  const { backend, store } = await restarted();
  const pass = () => store.scanRevisions(1, store.revision, Infinity, Infinity, () => {});
  pass();
  assert.ok(backend.blockedReads <= PASS_CHECK_BYTES / VALUE_BYTES, `${backend.blockedReads} single reads`);
  pass();
  const { readsAhead } = backend;
  pass();
  assert.equal(backend.readsAhead, readsAhead);
});

test('a compaction reads ahead of the short records that it deletes', async () => {
  const { backend, store } = await restarted();
  backend.loaded.add('an earlier wait');
  store.compact(store.revision);
  while (store.compactSome(RECORDS)) await store.flush(() => {});
  await store.flush(() => {});
  assert.ok(backend.readsAhead > 0);
});
