import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MapBackend } from '../../../../tests/support/fixtures/mvcc/map-backend.ts';
import { copyOf, encodeUtf8, MalformedError, Prng } from '../../../base/stdx/index.ts';
import { Store } from '../store.ts';
import { isWorthwhile } from './index-images.ts';

const NO_KEY = new Uint8Array(0);

function write(store: Store, prng: Prng, keys: number): void {
  store.begin();
  for (let i = prng.pick([1, 1, 1, 4]); i > 0; i--) {
    // A key appears at most once in a revision.
    const key = encodeUtf8(`key ${prng.below(keys) * 4 + i}`);
    const value = prng.bytes(prng.between(0, 30));
    if (prng.chance(0.3)) store.deleteRange(key, 0, key.length, NO_KEY, 0, 0);
    else store.put(key, 0, key.length, value, 0, value.length, prng.pick([0n, 0n, 7n, 2n ** 63n - 5n]));
  }
  store.end();
}

async function flush(store: Store, backend: MapBackend): Promise<void> {
  const flushed = store.flush(() => {});
  backend.settle(backend.outstanding);
  await flushed;
}

async function compact(store: Store, backend: MapBackend, revision: number): Promise<void> {
  store.compact(revision);
  while (store.compactSome(1000)) await flush(store, backend);
  await flush(store, backend);
}

/** Chunks of an image that is written while `meanwhile` changes the store. */
function image(store: Store, meanwhile = (): void => {}): Uint8Array[] {
  const writer = store.images.begin()!;
  const chunks: Uint8Array[] = [];
  for (let chunk = writer.next(20); chunk !== undefined; chunk = writer.next(20)) {
    chunks.push(copyOf(chunk));
    meanwhile();
  }
  return chunks;
}

function restored(backend: MapBackend, chunks: readonly Uint8Array[] = []): Store {
  const store = new Store(backend, {});
  const builder = store.builder();
  for (const chunk of chunks) builder.addImage(chunk);
  store.restore(builder);
  store.validate();
  return store;
}

/** Summarizes the keys at every readable revision, the leases and the counters. */
function digest(store: Store): string[] {
  const lines = [`revision ${store.revision}, ${store.keyCount} keys, ${store.sizeBytes} bytes`];
  const from = Math.max(store.compactedRevision, 1);
  store.scanRevisions(from, store.revision, Infinity, Infinity, (record) => {
    lines.push(`${record.main}/${record.sub} ${record.buf.subarray(record.start, record.end).toHex()}`);
  });
  for (const revision of [0, from, Math.floor((from + store.revision) / 2)]) {
    store.visitRange(Uint8Array.of(0), Uint8Array.of(0), revision, Infinity, (kv) => {
      lines.push(
        `${revision}: ${kv.buf.subarray(kv.start, kv.end).toHex()} ${kv.version} ${kv.createRevision} ${kv.lease}`,
      );
      return true;
    });
  }
  store.forEachLeased((id, lease) => lines.push(`${store.copyKey(id).toHex()} has ${lease}`));
  return lines;
}

test('a start with an image gives the same index as one without', async () => {
  for (let seed = 1; seed <= 12; seed++) {
    const prng = new Prng(seed);
    const backend = new MapBackend();
    const store = new Store(backend, {});
    const keys = prng.pick([3, 30, 300]);
    for (let i = 0; i < 300; i++) write(store, prng, keys);
    await flush(store, backend);
    if (prng.chance(0.7)) await compact(store, backend, prng.between(2, store.revision));
    for (let i = prng.below(50); i > 0; i--) write(store, prng, keys);
    // Uncommitted changes are not in the image, and concurrent ones supersede entries that are.
    const chunks = image(store, () => write(store, prng, keys));
    if (prng.chance(0.5)) await flush(store, backend);
    for (let i = prng.below(50); i > 0; i--) write(store, prng, keys);
    const plain = restored(backend.crashed());
    const crashed = backend.crashed();
    const quick = restored(crashed, chunks);
    assert.deepEqual(digest(quick).sort(), digest(plain).sort(), `seed ${seed}`);
    assert.ok(chunks.length > 2, 'it is written in slices');
    const again = prng.uint32();
    for (const each of [plain, quick]) {
      const later = new Prng(again);
      for (let i = 0; i < 50; i++) write(each, later, keys);
    }
    assert.deepEqual(digest(quick).sort(), digest(plain).sort(), `seed ${seed}, later`);
    await compact(quick, crashed, quick.revision - 3);
    quick.validate();
    assert.deepEqual(
      digest(restored(crashed.crashed())).sort(),
      digest(quick).sort(),
      `seed ${seed}, compacted`,
    );
  }
});

test('a start reads only the records after the image', async () => {
  const prng = new Prng(1);
  const backend = new MapBackend();
  const store = new Store(backend, {});
  for (let i = 0; i < 100; i++) write(store, prng, 10);
  await flush(store, backend);
  const chunks = image(store);
  const { revision } = store;
  write(store, prng, 10);
  await flush(store, backend);
  const crashed = backend.crashed();
  const seen: number[] = [];
  const { scan } = crashed;
  crashed.scan = (table, from, to, visit) =>
    scan.call(crashed, table, from, to, (key, value) => {
      seen.push(new DataView(key.buffer, key.byteOffset).getUint32(4));
      return visit(key, value);
    });
  restored(crashed, chunks);
  assert.deepEqual([...new Set(seen)], [revision + 1]);
});

test('an image that does not fit is refused', async () => {
  const prng = new Prng(4);
  const backend = new MapBackend();
  const store = new Store(backend, {});
  assert.equal(store.images.begin(), undefined, 'an empty store needs none');
  for (let i = 0; i < 100; i++) write(store, prng, 10);
  await flush(store, backend);
  const chunks = image(store);
  const refusal = (of: MapBackend, given: readonly Uint8Array[]): unknown => {
    try {
      restored(of, given);
    } catch (error) {
      assert.ok(error instanceof MalformedError, String(error));
      return error.message;
    }
    return undefined;
  };
  assert.match(String(refusal(backend.crashed(), chunks.slice(0, -1))), /is truncated/);
  assert.match(String(refusal(backend.crashed(), [Uint8Array.of(99)])), /another format/);
  const other = new MapBackend();
  const otherStore = new Store(other, {});
  for (let i = 0; i < 100; i++) write(otherStore, prng, 10);
  await flush(otherStore, other);
  assert.match(String(refusal(other, chunks)), /another database/);
  const writer = store.images.begin()!;
  store.compact(50);
  assert.ok(writer.isStale);
  assert.equal(store.images.begin(), undefined, 'none while records are removed');
  await flush(store, backend);
  assert.match(String(refusal(backend.crashed(), chunks)), /compacted after/);
  while (store.compactSome(1000)) await flush(store, backend);
  await flush(store, backend);
  assert.match(String(refusal(backend.crashed(), chunks)), /compacted after/);
  assert.notEqual(store.images.begin(), undefined);
});

test('an image is worthwhile when a start would take seconds longer, and much of the store is not in one', () => {
  const GIGABYTE = 2 ** 30;
  assert.equal(isWorthwhile(0, 0, 0), false);
  assert.equal(isWorthwhile(400_000, 400_000, GIGABYTE / 2), false);
  assert.equal(isWorthwhile(600_000, 600_000, GIGABYTE / 8), true);
  assert.equal(isWorthwhile(20_000, 20_000, 2 * GIGABYTE), true);
  assert.equal(isWorthwhile(600_000, 6_000_000, 4 * GIGABYTE), false);
  assert.equal(isWorthwhile(200_000, 4_000_000, 16 * GIGABYTE), true);
  assert.equal(isWorthwhile(4_000_000, 100_000_000, 16 * GIGABYTE), false);
});
