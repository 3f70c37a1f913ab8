/** The memory of the index and the log, through a store's life. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MapBackend } from '../../../../tests/support/fixtures/mvcc/map-backend.ts';
import { decodeLatin1, EMPTY_BYTES, encodeUtf8 } from '../../../base/stdx/index.ts';
import { Store } from '../store.ts';

const MIB = 2 ** 20;
const ALL = Uint8Array.of(0);

function open(ringBytes = 0) {
  const backend = new MapBackend();
  const store = new Store(backend, { ringBytes, sliceKeys: 1e9 });
  const flush = async (): Promise<void> => {
    const flushed = store.flush(() => {});
    backend.settle(backend.outstanding);
    await flushed;
  };
  const write = (work: () => void): Promise<void> => {
    store.resume();
    store.begin();
    work();
    store.end();
    return flush();
  };
  const put = (keys: readonly string[]): Promise<void> =>
    write(() => {
      for (const key of keys) store.put(encodeUtf8(key), 0, key.length, EMPTY_BYTES, 0, 0, 0n);
    });
  const compact = async (): Promise<void> => {
    store.compact(store.revision);
    while (store.compactSome(10_000)) await flush();
    await flush();
    store.validate();
  };
  return { backend, store, write, put, compact };
}

const keysOf = (count: number, length: number): string[] =>
  Array.from({ length: count }, (_, i) => String(i).padStart(length, '0'));

function deletedKeys(store: Store): string[] {
  const keys: string[] = [];
  store.scanRevisions(store.revision, store.revision, Infinity, Infinity, (record) => {
    if (record.isDelete) keys.push(decodeLatin1(record.buf.subarray(record.keyStart, record.keyEnd)));
  });
  return keys;
}

test('deleting all keys takes only the memory that was reserved, and every tombstone is stored', async () => {
  const { backend, store, write, put } = open();
  const keys = keysOf(20_000, 400);
  await put(keys);
  const before = store.neededBytes;
  await write(() => {
    store.deleteRange(ALL, 0, 1, ALL, 0, 1);
    assert.ok(store.ringBytes <= 4 * MIB, `the ring has ${store.ringBytes} bytes`);
  });
  assert.ok(store.neededBytes < before + MIB / 8);
  store.validate();
  const restarted = new Store(backend.crashed());
  restarted.restore();
  for (const each of [store, restarted]) assert.deepEqual(deletedKeys(each), keys);
  assert.equal(restarted.sizeBytes, store.sizeBytes);
});

test('the memory of deleted keys is released, and keys of another length can have it', async () => {
  const { store, write, put, compact } = open();
  await put(keysOf(30_000, 300));
  const full = store.neededBytes;
  await write(() => store.deleteRange(ALL, 0, 1, ALL, 0, 1));
  await compact();
  assert.ok(store.lingeringBytes > full * 0.8, 'the keys stay with their tombstones');
  await put(['next']);
  await compact();
  assert.deepEqual([store.lingeringBytes, store.neededBytes < 2 * MIB], [0, true], `${store.neededBytes}`);
  const keys = keysOf(30_000, 280);
  await put(keys);
  assert.ok(store.neededBytes < full + MIB / 2);
  store.validate();
  for (const key of keys) assert.ok(store.find(encodeUtf8(key), 0, key.length));
});

test('an old revision takes 16 bytes once its record has left the ring, and can still be read', async () => {
  const { store, put } = open();
  const keys = keysOf(100, 200);
  await put(keys);
  const before = store.neededBytes;
  for (let i = 0; i < 1000; i++) await put(keys);
  assert.ok(store.neededBytes - before < 100_000 * 18, `${store.neededBytes - before}`);
  const found = store.find(encodeUtf8(keys[7]!), 0, 200, 5)!;
  assert.deepEqual([found.modRevision, found.version], [5, 4]);
});

test('the memory of deleted keys is also released if others lay between them', async () => {
  const { store, write, put, compact } = open();
  const keys = Array.from({ length: 30_000 }, (_, i) => `${i % 4}/${i}`.padEnd(500 + (i % 7), '.'));
  await put(keys);
  const full = store.neededBytes;
  await write(() => store.deleteRange(encodeUtf8('1'), 0, 1, ALL, 0, 1));
  await put(['next']);
  await compact();
  assert.ok(store.neededBytes < full * 0.5, `${store.neededBytes} of ${full}`);
  const isLive = (key: string): boolean => store.find(encodeUtf8(key), 0, key.length) !== undefined;
  assert.deepEqual(
    keys.filter(isLive),
    keys.filter((key) => key < '1'),
  );
});

test('work that outlasts a postponed replacement finds the old index empty, and continues', async () => {
  const { store, put } = open();
  await put(keysOf(5000, 20));
  const [hash, view, expected] = [store.hashKv(0), store.snapshot(), store.hashKv(0)];
  while (!expected.step(1000));
  hash.step(10);
  store.reload();
  assert.equal(
    view.known!.showMore(() => {}),
    false,
  );
  while (!hash.step(1000));
  assert.equal(hash.hash, expected.hash);
});

test('a compaction ends although moving very long keys frees nothing', async () => {
  const { store, put } = open();
  await put(keysOf(200, 40_000).flatMap((key, i) => [key, `short ${i}`]));
  store.compact(store.revision);
  let steps = 0;
  while (store.compactSome(1000)) assert.ok(++steps < 1000);
});
