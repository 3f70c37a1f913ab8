import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MapBackend } from '../../../tests/support/fixtures/mvcc/map-backend.ts';
import { bytesOf } from '../../../tests/support/fixtures/mvcc/naive-store.ts';
import { HASHED_AT_ONCE_BYTES } from './limits.ts';
import { Store } from './store.ts';

function put(store: Store, key: string, value: string): void {
  const k = bytesOf(key);
  const v = bytesOf(value);
  store.begin();
  store.put(k, 0, k.length, v, 0, v.length, 0n);
  store.end();
}

function del(store: Store, key: string): void {
  const k = bytesOf(key);
  store.begin();
  store.deleteRange(k, 0, k.length, k, 0, 0);
  store.end();
}

function hash(store: Store, revision: number): [number, number, number] {
  const run = store.hashKv(revision);
  while (!run.step(2));
  assert.equal(run.status, 'ok');
  return [run.hash, run.hashRevision, run.compactRevision];
}

test('checksums are those that etcd 3.5.30 gave for the same writes', () => {
  const store = new Store(new MapBackend());
  for (let i = 1; i <= 3; i++) {
    put(store, 'a', `v${i}`);
    put(store, 'b', `w${i}`);
  }
  del(store, 'a');
  put(store, 'c', 'x');
  del(store, 'b');
  put(store, 'a', 'again');
  assert.deepEqual(hash(store, 0), [804752436, 11, -1]);
  assert.deepEqual(hash(store, 7), [4284820275, 7, -1]);
  assert.deepEqual(hash(store, 9), [2484386130, 9, -1]);
  store.compact(8);
  assert.deepEqual(hash(store, 0), [2712604535, 11, 8], 'before anything is removed');
  while (store.compactSome(1));
  assert.deepEqual(hash(store, 0), [2712604535, 11, 8]);
  assert.deepEqual(hash(store, 9), [3314388927, 9, 8]);
  store.compact(10);
  assert.deepEqual(hash(store, 0), [2750543627, 11, 10]);
});

test('a tombstone at exactly the compacted revision never counts', () => {
  const store = new Store(new MapBackend());
  put(store, 'a', 'v');
  del(store, 'a');
  store.compact(3);
  assert.deepEqual(hash(store, 0), [1084519789, 3, 3], 'what etcd 3.5.30 gives: the hash of no record');
  put(store, 'b', 'w');
  del(store, 'b');
  const before = hash(store, 0);
  while (store.compactSome(1));
  assert.deepEqual(hash(store, 0), before);
});

test('a compaction during the run makes it begin again, or fail if it overtakes', () => {
  const store = new Store(new MapBackend());
  for (let i = 0; i < 20; i++) put(store, 'a', `v${i}`);
  const run = store.hashKv(15);
  run.step(5);
  store.compact(12);
  while (!run.step(3));
  assert.deepEqual([run.hash, run.hashRevision, run.compactRevision], hash(store, 15));
  const late = store.hashKv(15);
  late.step(1);
  store.compact(16);
  assert.equal(late.step(1), true);
  assert.equal(late.status, 'compacted');
  assert.equal(store.hashKv(22).status, 'future');
});

function lastingHash(store: Store, revision: number): number[] | string {
  const run = store.hashKv(revision, true);
  while (!run.step(2));
  return run.status === 'ok' ? [run.hash, run.compactRevision] : run.status;
}

/** The hashes that etcd 3.5.30 reports for the same put repeated twenty times, before and after its compactions. */
const BEFORE_COMPACTIONS = { 5: 3232867062, 8: 3419728543, 10: 3773604051, 11: 4016926615 };

test('at the revision of a compaction the checksum lasts, as in etcd 3.5.30', () => {
  const store = new Store(new MapBackend());
  for (let i = 0; i < 20; i++) put(store, 'k', '1');
  for (const [revision, expected] of Object.entries(BEFORE_COMPACTIONS))
    assert.deepEqual(lastingHash(store, Number(revision)), [expected, -1]);
  for (const revision of [5, 8, 10]) {
    const before = lastingHash(store, revision);
    store.compact(revision);
    assert.deepEqual(lastingHash(store, revision), before, 'while it waits');
    store.compactSome(1);
    assert.deepEqual(lastingHash(store, revision), before, 'while it is made');
    while (store.compactSome(1));
    assert.deepEqual(lastingHash(store, revision), before, 'afterwards');
  }
  assert.deepEqual(lastingHash(store, 5), [3232867062, -1]);
  assert.deepEqual(lastingHash(store, 8), [3088296079, 5]);
  assert.deepEqual(lastingHash(store, 10), [1485885495, 8]);
  assert.deepEqual(lastingHash(store, 11), [3817990221, 10]);
  assert.equal(lastingHash(store, 9), 'compacted');
  assert.deepEqual(lastingHash(store, 0), [3008649948, 10]);
  for (let revision = 11; revision < 20; revision++) {
    store.compact(revision);
    while (store.compactSome(1));
  }
  assert.equal(lastingHash(store, 8), 'compacted', 'ten are kept');
  assert.deepEqual(lastingHash(store, 10), [1485885495, 8]);
});

test('a compaction waits while another one is being hashed', () => {
  const store = new Store(new MapBackend());
  for (let i = 0; i < 20; i++) put(store, 'k', '1');
  store.compact(5);
  store.compactSome(1);
  store.compact(8);
  store.compact(10);
  while (store.compactSome(1));
  assert.deepEqual(lastingHash(store, 5), [3232867062, -1]);
  assert.equal(lastingHash(store, 8), 'compacted', 'only the newest of those that wait');
  assert.deepEqual(lastingHash(store, 10), [1485885495, 8]);
  assert.equal(store.compactedRevision, 10);
});

test('large records are hashed in smaller steps', () => {
  const store = new Store(new MapBackend());
  for (let i = 0; i < 6; i++) put(store, `k${i}`, 'x'.repeat(HASHED_AT_ONCE_BYTES / 2));
  const run = store.hashKv(0);
  let steps = 1;
  while (!run.step(1000)) steps++;
  assert.equal(steps, 4);
});

test('a step does not read the large records that it leaves out', async () => {
  const backend = new MapBackend();
  const store = new Store(backend, { ringBytes: 1 });
  const flush = (): Promise<void> => {
    const flushed = store.flush(() => {});
    backend.settle(backend.outstanding);
    return flushed;
  };
  for (let i = 0; i < 30; i++) {
    put(store, `small ${i}`, 'v');
    put(store, 'large', 'v'.repeat(500_000));
    await flush();
  }
  store.compact(store.revision);
  put(store, 'large', 'v');
  await flush();
  let readBytes = 0;
  const scan = backend.scan.bind(backend);
  backend.scan = (table, from, to, visit) =>
    scan(table, from, to, (key, value) => {
      readBytes += value.length;
      return visit(key, value);
    });
  store.hashKv(0).step(2000);
  assert.ok(readBytes > 0 && readBytes < HASHED_AT_ONCE_BYTES, `${readBytes} bytes`);
});
