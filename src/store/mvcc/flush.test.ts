import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MapBackend } from '../../../tests/support/fixtures/mvcc/map-backend.ts';
import type { BackendTransaction } from './backend.ts';
import { FLUSHED_AT_ONCE_PER_SLICE_KEY } from './limits.ts';
import { Store } from './store.ts';

const SLICE_KEYS = 4;

class BackendInParts extends MapBackend {
  commitInParts(fill: (tx: BackendTransaction) => boolean): Promise<void> {
    return this.commit((tx) => {
      while (fill(tx));
    });
  }
}

test('a short flush that ends beside one in parts does not end that one', async () => {
  const backend = new BackendInParts();
  const store = new Store(backend, { sliceKeys: SLICE_KEYS });
  const put = (i: number): void => {
    store.begin();
    store.put(Uint8Array.of(i), 0, 1, Uint8Array.of(i), 0, 1, 0n);
    store.end();
  };
  put(0);
  const short = store.flush(() => {});
  assert.equal(store.isFlushingInParts, false);
  for (let i = 1; i <= SLICE_KEYS * FLUSHED_AT_ONCE_PER_SLICE_KEY + 1; i++) put(i);
  const long = store.flush(() => {});
  assert.equal(store.isFlushingInParts, true);
  backend.settle(1);
  await short;
  assert.equal(store.isFlushingInParts, true);
  backend.settle(1);
  await long;
  assert.equal(store.isFlushingInParts, false);
});
