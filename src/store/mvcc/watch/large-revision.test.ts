import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MapBackend } from '../../../../tests/support/fixtures/mvcc/map-backend.ts';
import { encodeUtf8 } from '../../../base/stdx/index.ts';
import { Store } from '../store.ts';
import { EVENT_DELETE, EVENT_PUT } from './event-segment.ts';
import { WatchableStore } from './watchable-store.ts';

const KEYS = 10_000;
const ALL = new Uint8Array(1);

function change(store: Store, write: () => void): number {
  store.begin();
  write();
  return store.end();
}

function put(store: Store, name: string): void {
  const key = encodeUtf8(name);
  store.put(key, 0, key.length, key, 0, key.length, 0n);
}

test('a revision too large for the event log is read in slices, and delivered as a whole', () => {
  const store = new Store(new MapBackend());
  const turns: (() => void)[] = [];
  const watchable = new WatchableStore(store, { defer: (turn) => void turns.push(turn) });
  change(store, () => {
    for (let i = 0; i < KEYS; i++) put(store, `k${i}`);
  });
  const seen: unknown[] = [];
  const sink = {
    reader: { ready: true },
    deliver: (revision: number, events: { readonly count: number }) => seen.push([revision, events.count]),
    compacted: () => assert.fail('nothing was compacted'),
  };
  const watch = (key: Uint8Array, rangeEnd: Uint8Array) =>
    watchable.watch(
      { key, rangeEnd, startRevision: 0, eventMask: EVENT_PUT | EVENT_DELETE, prevKv: false },
      sink,
    );
  const watchers = [watch(ALL, ALL), watch(encodeUtf8('k7'), new Uint8Array(0))];
  const last = change(store, () => void store.deleteRange(ALL, 0, 1, ALL, 0, 1));
  let steps = 0;
  for (; turns.length > 0; steps++) turns.shift()!();
  assert.ok(steps > KEYS / 4096, `${steps} steps`);
  assert.deepEqual(seen, [
    [last, KEYS],
    [last, 1],
  ]);
  assert.ok(watchers.every((watcher) => watchable.isCaughtUp(watcher)));
  change(store, () => put(store, 'k7'));
  while (turns.length > 0) turns.shift()!();
  assert.deepEqual(seen.slice(2), [
    [last + 1, 1],
    [last + 1, 1],
  ]);
});
