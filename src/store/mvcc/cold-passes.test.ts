import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ColdStore, KEYS, keyOf } from '../../../tests/support/fixtures/mvcc/cold-store.ts';
import { accepted, bytes } from '../../../tests/support/fixtures/state-machine/state-machine-fixture.ts';
import { ByteWriter, whenLoaded } from '../../base/stdx/index.ts';
import { SnapshotFileWriter } from '../formats/index.ts';
import { EVENT_DELETE, EVENT_PUT, Loads, type Store, WatchableStore, type WatchSpec } from './index.ts';

async function repeat(step: () => boolean): Promise<void> {
  while (!(await whenLoaded(step)));
}

const PASSES: Record<string, (store: Store) => Promise<unknown>> = {
  async 'a hash'(store) {
    const run = store.hashKv(0);
    await repeat(() => run.step(50));
    return run.hash;
  },
  async 'a scrub'(store) {
    const scrub = store.scrub();
    await repeat(() => scrub.step(10_000));
  },
  async 'a snapshot file'(store) {
    const writer = await whenLoaded(() => store.withSnapshot((view) => new SnapshotFileWriter(view)));
    const file = new ByteWriter();
    const take = (pages: Uint8Array): void => file.raw(pages);
    await repeat(() => writer.measure(50));
    await repeat(() => writer.write(50, 10_000, take));
    return file.finish();
  },
  async 'a compaction with its commits'(store) {
    const { revision } = store;
    store.compact(revision);
    while (store.finishedCompactRevision < revision) {
      await whenLoaded(() => store.compactSome(50));
      const flush = store.captureFlush(() => {});
      for (let loading = flush.load(); loading !== undefined; loading = flush.load()) await loading;
      await flush.write();
    }
    return [store.compactionHash(revision), store.sizeBytes];
  },
};

for (const [name, pass] of Object.entries(PASSES)) {
  test(`${name} gives the same result when its reads are interrupted`, async () => {
    const [cold, warm] = [await ColdStore.open(), await ColdStore.open(false)];
    assert.deepEqual(await cold.finish(pass(cold.state.store)), await pass(warm.state.store));
    assert.deepEqual([cold.cache.blockedReads, cold.cache.loadCount > KEYS], [0, true]);
  });
}

test('a request does not wait for more values than a small page cache may hold', () => {
  const loads = new Loads();
  let touched = 0;
  for (let i = 0; i < 128; i++) loads.add(() => touched++, 1024 * 1024);
  assert.equal(touched, 16);
});

function watching(cold: ColdStore) {
  const hung: (() => void)[] = [];
  const watchable = new WatchableStore(cold.state.store, {
    defer: (fn) => cold.clock.defer(fn),
    whenHung: (_, onHung) => hung.push(onHung),
  });
  const watch = (spec: Partial<WatchSpec>) => {
    const seen = { events: new ByteWriter(), hangs: 0 };
    const all = {
      key: bytes('k'),
      rangeEnd: bytes('l'),
      startRevision: 0,
      eventMask: EVENT_PUT | EVENT_DELETE,
      prevKv: false,
    };
    watchable.watch(
      { ...all, ...spec },
      {
        reader: { ready: true },
        deliver: (_, events) => events.writeTo(seen.events),
        compacted: () => assert.fail('nothing is compacted'),
        diskHangs: () => seen.hangs++,
      },
    );
    return seen;
  };
  return { watch, hung };
}

for (const [name, spec] of [
  ['from the past', { startRevision: 1 }],
  ['from the past with previous values', { startRevision: 1, prevKv: true }],
  ['with previous values', { prevKv: true }],
] as const) {
  test(`a watcher ${name} holds no other up at a disk that hangs, and then gets each event once`, async () => {
    const results = [];
    for (const isCold of [true, false]) {
      const cold = await ColdStore.open(isCold);
      const { watch, hung } = watching(cold);
      const waiting = watch(spec);
      for (let i = 0; i < 100; i++) accepted(cold.state.put({ key: keyOf(i), value: 'new' }));
      const recent = watch({ startRevision: cold.state.store.revision - 50 });
      for (let round = 0; round < 4; round++) {
        await cold.settle({ hangs: true });
        for (const onHung of hung.splice(0)) onHung();
      }
      assert.deepEqual([waiting.events.len > 0, waiting.hangs], isCold ? [false, 1] : [true, 0]);
      const early = recent.events.finish();
      await cold.settle();
      results.push([early, waiting.events.finish(), cold.cache.blockedReads]);
    }
    assert.deepEqual(results[0], results[1]);
  });
}
