import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MapBackend } from '../../../tests/support/fixtures/mvcc/map-backend.ts';
import { concatBytes, EMPTY_BYTES, Prng } from '../../base/stdx/index.ts';
import type { BackendSnapshot } from './backend.ts';
import { LENGTHS_AT_ONCE } from './limits.ts';
import { putRevisionKey, TOMBSTONE_KEY_BYTES } from './records/revision-key.ts';
import { Store } from './store.ts';

const lineOf = (key: Uint8Array, valueBytes: number): string => `${key.toHex()} ${valueBytes}`;

function scanned(view: BackendSnapshot): string[] {
  const lines: string[] = [];
  view.scan('key', EMPTY_BYTES, undefined, (key, value) => lines.push(lineOf(key, value.length)) > 0);
  return lines;
}

function known(view: BackendSnapshot, between = (): void => {}): string[] {
  const lines: string[] = [];
  while (view.known!.showMore((key, valueBytes) => lines.push(lineOf(key, valueBytes)))) between();
  let following = 0;
  view.scan('key', view.known!.rest, undefined, () => ++following > 0);
  assert.equal(lines.length + following, scanned(view).length);
  return lines;
}

function change(store: Store, prng: Prng, count: number): void {
  for (let i = 0; i < count; i++) {
    store.begin();
    const key = Uint8Array.of(prng.below(30));
    if (prng.chance(0.3)) store.deleteRange(key, 0, 1, Uint8Array.of(key[0]! + 3), 0, 1);
    else store.put(key, 0, 1, new Uint8Array(200), 0, prng.below(200), 0n);
    store.end();
  }
}

async function commit(store: Store, backend: MapBackend): Promise<void> {
  const flushed = store.flush(() => {});
  backend.settle(backend.outstanding);
  await flushed;
}

test('the known lengths are a prefix of a view, during commits and compactions', async () => {
  let wholeViews = 0;
  for (let seed = 1; seed <= 20; seed++) {
    const prng = new Prng(seed);
    const backend = new MapBackend();
    const store = new Store(backend);
    const step = (): void => {
      if (prng.chance(0.1)) store.compact(prng.between(1, store.revision));
      if (prng.chance(0.6)) store.compactSome(prng.between(1, 200));
      if (prng.chance(0.6)) change(store, prng, prng.below(10));
      if (prng.chance(0.6)) void store.flush(() => {});
      backend.settle(prng.between(0, backend.outstanding));
    };
    for (let round = 0; round < 60; round++) {
      step();
      if (prng.chance(0.7)) await new Promise(setImmediate);
      const view = store.snapshot();
      if (prng.chance(0.5)) step();
      const [lines, all] = [known(view), scanned(view)];
      assert.deepEqual(lines, all.slice(0, lines.length), `seed ${seed}`);
      if (store.compactedRevision > 0 && lines.length === all.length) wholeViews++;
    }
  }
  assert.ok(wholeViews > 100, `${wholeViews} views behind a compaction were known whole`);
});

test('lengths come in slices, until a compaction begins', async () => {
  const backend = new MapBackend();
  const store = new Store(backend);
  change(store, new Prng(1), 2 * LENGTHS_AT_ONCE);
  await commit(store, backend);
  const all = scanned(store.snapshot());
  assert.deepEqual(known(store.snapshot()), all);
  const first = known(store.snapshot(), () => {
    store.compact(store.revision);
    store.compactSome(Infinity);
  });
  assert.ok(first.length > 0 && first.length <= LENGTHS_AT_ONCE);
  assert.deepEqual(first, all.slice(0, first.length));
});

test('an imported tombstone has its own length', () => {
  const backend = new MapBackend();
  const key = new Uint8Array(TOMBSTONE_KEY_BYTES);
  putRevisionKey(key, 0, 2, 0, true);
  const withModRevision = concatBytes([Uint8Array.of(0x0a, 1, 7), Uint8Array.of(0x18, 2)]);
  void backend.commit((tx) => tx.put('key', key, withModRevision));
  backend.settle(1);
  const store = new Store(backend);
  store.restore();
  assert.deepEqual(known(store.snapshot()), [lineOf(key, 5)]);
});
