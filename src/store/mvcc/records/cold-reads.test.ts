import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SlowBackend } from '../../../../tests/support/fixtures/mvcc/slow-backend.js';
import {
  accepted,
  rangeOp,
  StateMachineFixture,
} from '../../../../tests/support/fixtures/state-machine/state-machine-fixture.js';
import { LONG_RECORD_BYTES, PASS_CHECK_BYTES } from '../limits.js';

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

test('a long value is loaded with one read while the disk is waited for, and only then', async () => {
  const backend = new SlowBackend();
  const writer = new StateMachineFixture(backend);
  for (const key of ['a', 'b', 'c']) accepted(writer.put({ key, value: 'v'.repeat(LONG_RECORD_BYTES) }));
  await writer.store.flush(() => {});
  const readAfterRestart = (): void => {
    const reader = new StateMachineFixture(backend);
    for (const key of ['b', 'a']) accepted(reader.txn({ success: [rangeOp({ key })] }));
  };
  backend.loaded.add('an earlier wait');
  readAfterRestart();
  assert.deepEqual([backend.blockedReads, backend.readsAhead, backend.loaded.size], [0, 2, 3]);
  readAfterRestart();
  assert.equal(backend.readsAhead, 3, 'the second value follows one that did not wait');
});

test('a compaction reads ahead of the short records that it deletes', async () => {
  const { backend, store } = await restarted();
  backend.loaded.add('an earlier wait');
  store.compact(store.revision);
  while (store.compactSome(RECORDS)) await store.flush(() => {});
  await store.flush(() => {});
  assert.ok(backend.readsAhead > 0);
});
