import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../../tests/support/fixtures/manual-clock.ts';
import { type ImageWriter, Store } from '../../../store/mvcc/index.ts';
import { CRC32C, IndexImageFile, MemoryBackend, MemoryDisk } from '../../../store/storage/index.ts';
import { INDEX_IMAGE_INTERVAL_MS, INDEX_IMAGE_SLICE_ENTRIES } from '../limits.ts';
import { IndexImageKeeper } from './index-image-keeper.ts';

async function setUp() {
  const backend = new MemoryBackend();
  const store = new Store(backend, {});
  for (let i = 0; i < 5 * INDEX_IMAGE_SLICE_ENTRIES; i++) {
    const key = Uint8Array.of(i & 255, i >> 8);
    store.begin();
    store.put(key, 0, 2, key, 0, 2, 0n);
    store.end();
  }
  await store.flush(() => {});
  const disk = new MemoryDisk();
  await disk.makeDir('member');
  const file = new IndexImageFile(disk, 'member', CRC32C);
  const clock = new ManualClock();
  const saved: ImageWriter[] = [];
  const slices: (() => void)[] = [];
  const images = Object.assign(Object.create(store.images), {
    begin: () => store.images.begin(),
    noteSaved: (writer: ImageWriter) => saved.push(writer),
  });
  Object.defineProperty(images, 'isDue', { get: () => saved.length === 0 });
  const keeper = new IndexImageKeeper({
    store: { images },
    file,
    clock,
    background: { run: (slice) => void slices.push(slice) },
    sink: { log: () => {} },
  });
  /** Runs `count` slices. */
  const run = async (count: number): Promise<void> => {
    for (let i = 0; i < count;) {
      await new Promise((resolve) => setImmediate(resolve));
      const slice = slices.shift();
      if (slice === undefined) continue;
      slice();
      i++;
    }
    for (let i = 0; i < 20; i++) await new Promise((resolve) => setImmediate(resolve));
  };
  return { backend, store, disk, file, clock, saved, slices, keeper, run };
}

/** The slices write the header, the entries, the key order and the trailer. */
const SLICES = 1 + 5 + 5 + 1;

test('an image that is due is written in slices, and a start can use it', async () => {
  const { backend, store, file, clock, saved, keeper, slices, run } = await setUp();
  keeper.start();
  clock.advance(INDEX_IMAGE_INTERVAL_MS - 1);
  assert.equal(slices.length, 0);
  clock.advance(1);
  await run(SLICES);
  assert.equal(saved[0]?.entries, 5 * INDEX_IMAGE_SLICE_ENTRIES);
  clock.advance(INDEX_IMAGE_INTERVAL_MS);
  assert.equal(slices.length, 0, 'one is enough');
  const restarted = new Store(backend, {});
  const builder = restarted.builder();
  assert.ok(await file.read((chunk) => builder.addImage(chunk)));
  restarted.restore(builder);
  restarted.validate();
  assert.equal(restarted.revision, store.revision);
  await keeper.stop();
});

test('it is given up at a compaction, begun again later, and given up at the end', async () => {
  const { store, disk, clock, saved, keeper, run } = await setUp();
  keeper.start();
  clock.advance(INDEX_IMAGE_INTERVAL_MS);
  await run(3);
  store.compact(100);
  await run(1);
  assert.deepEqual([saved.length, await disk.list('member')], [0, []]);
  clock.advance(INDEX_IMAGE_INTERVAL_MS);
  await run(0);
  while (store.compactSome(1000)) await store.flush(() => {});
  await store.flush(() => {});
  clock.advance(INDEX_IMAGE_INTERVAL_MS);
  await run(SLICES);
  assert.deepEqual([saved.length, await disk.list('member')], [1, ['index']]);
  saved.length = 0;
  clock.advance(INDEX_IMAGE_INTERVAL_MS);
  await run(2);
  const stopping = keeper.stop();
  await run(1);
  await stopping;
  assert.equal(saved.length, 0);
});
