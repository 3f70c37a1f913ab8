import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BLOCK_BYTES, giveBlockBack, takeBlock } from './block-pool.ts';
import { ByteQueue } from './byte-queue.ts';
import { Prng } from './prng.ts';

test('a queue returns what was pushed while others overwrite the blocks that it drops, seed 3', () => {
  const prng = new Prng(3);
  const noise = Uint8Array.from({ length: 4 * BLOCK_BYTES }, () => prng.below(256));
  const queue = new ByteQueue();
  const kept: { at: number; bytes: Uint8Array }[] = [];
  for (let step = 0; step < 2000; step++) {
    const from = prng.below(BLOCK_BYTES);
    const toEdge = BLOCK_BYTES - (queue.end % BLOCK_BYTES);
    const length = prng.pick([0, 1, toEdge, prng.below(500), prng.below(3 * BLOCK_BYTES)]);
    kept.push({ at: queue.end, bytes: noise.subarray(from, from + length) });
    queue.push(kept.at(-1)!.bytes);
    const { at, bytes } = prng.pick(kept);
    const copy = queue.copy(at, bytes.length);
    kept.splice(0, prng.chance(0.2) ? prng.below(kept.length + 1) : 0);
    queue.dropBefore(kept[0]?.at ?? queue.end);
    giveBlockBack(takeBlock().fill(0));
    assert.deepEqual(copy, bytes);
  }
  assert.throws(() => queue.copy(0, 1), /in the queue/);
});
