import assert from 'node:assert/strict';
import { test } from 'node:test';
import { UNLIMITED_PLAN } from '../../../base/memory/index.ts';
import { HeldMemory } from './held-memory.ts';

const MB = 1e6;

/** The spare megabytes of connections that have 10 to themselves, and may borrow up to 50. */
function spareWith(heldMb: number, freeMb: number): number {
  const plan = { ...UNLIMITED_PLAN, queueBytes: 10 * MB, dataBytes: 100 * MB, freeBytes: freeMb * MB };
  const memory = new HeldMemory({ plan: () => plan, hasRoom: () => true, onShort: () => {} });
  const holder = { heldBytes: heldMb * MB, countedBytes: 0, hasLogin: () => false, evict: () => {} };
  memory.note(holder);
  const { spareBytes } = memory;
  memory.forget(holder);
  return Math.round(spareBytes / MB);
}

test('extra streams are granted and taken back well before a connection would be closed', () => {
  assert.deepEqual([spareWith(0, 100), spareWith(40, 70), spareWith(55, 55)], [36, 0, -7]);
});

test('extra streams take no memory that the data uses', () => {
  assert.equal(spareWith(0, 0), 6);
});
