import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MapBackend } from '../../../../tests/support/fixtures/mvcc/map-backend.ts';
import { Store } from '../store.ts';
import { EventLog } from './event-log.ts';
import { SEGMENT_BYTES } from './limits.ts';

test('a dropped segment does not refer to the later ones', () => {
  const store = new Store(new MapBackend());
  const log = new EventLog();
  store.listenToCommits({ onCommit: (committed) => void log.append(committed, Infinity, 2 * SEGMENT_BYTES) });
  const put = (): void => {
    store.begin();
    store.put(Uint8Array.of(1), 0, 1, new Uint8Array(SEGMENT_BYTES / 2), 0, SEGMENT_BYTES / 2, 0n);
    store.end();
  };
  put();
  const first = log.head!;
  for (let i = 0; i < 8; i++) put();
  assert.deepEqual([log.head === first, first.next === undefined], [false, true]);
});
