import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EMPTY_BYTES, Prng } from '../../../base/stdx/index.ts';
import type { Backend } from '../../mvcc/index.ts';
import { MemoryBackend } from './memory-backend.ts';
import { OverlayBackend } from './overlay-backend.ts';

/** The records from `from` on, `limit` of them at the most. */
function shown(backend: Backend, from: Uint8Array, to: Uint8Array | undefined, limit: number): string[] {
  const lines: string[] = [];
  backend.scan('key', from, to, (key, value) => lines.push(`${key.toHex()}=${value.toHex()}`) < limit);
  return lines;
}

function fillBoth(prng: Prng, backends: readonly Backend[]): Promise<unknown> {
  const key = Uint8Array.of(prng.below(40));
  const value = prng.chance(0.3) ? undefined : prng.bytes(prng.below(4));
  return Promise.all(
    backends.map((backend) =>
      backend.commit((tx) => (value === undefined ? tx.delete('key', key) : tx.put('key', key, value))),
    ),
  );
}

test('records and their overlay read like one backend, and the base is unchanged', async () => {
  for (let seed = 1; seed <= 200; seed++) {
    const prng = new Prng(seed);
    const base = new MemoryBackend();
    const twin = new MemoryBackend();
    for (let i = 0; i < 20; i++) await fillBoth(prng, [base, twin]);
    const before = shown(base, EMPTY_BYTES, undefined, 99);
    const overlay = new OverlayBackend(base);
    for (let i = 0; i < 30; i++) {
      await fillBoth(prng, [overlay, twin]);
      const from = prng.chance(0.5) ? EMPTY_BYTES : Uint8Array.of(prng.below(40));
      const to = prng.chance(0.5) ? undefined : Uint8Array.of(prng.below(40));
      const limit = prng.between(1, 40);
      assert.deepEqual(shown(overlay, from, to, limit), shown(twin, from, to, limit), `seed ${seed}`);
      const key = Uint8Array.of(prng.below(40));
      assert.deepEqual(overlay.get('key', key), twin.get('key', key), `seed ${seed}`);
    }
    assert.deepEqual(shown(base, EMPTY_BYTES, undefined, 99), before, `seed ${seed}`);
  }
});
