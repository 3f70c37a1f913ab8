import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BLOCK_BYTES, dropFreeBlocks, giveBlockBack, limitFreeBlocks, takeLargeBlock } from './block-pool.js';

test('a large block is used again once, and only if it came from the pool and there is room', () => {
  const BYTES = 4 * BLOCK_BYTES;
  const isReused = (block: Uint8Array): boolean => takeLargeBlock(BYTES - 1) === block;
  const [own, foreign] = [takeLargeBlock(BYTES), new Uint8Array(BYTES)];
  for (const block of [own, own, foreign]) giveBlockBack(block);
  assert.deepEqual([isReused(own), isReused(own)], [true, false]);
  giveBlockBack(own);
  dropFreeBlocks();
  assert.equal(isReused(own), false);
  limitFreeBlocks(BYTES);
  const excess = takeLargeBlock(BYTES);
  giveBlockBack(excess);
  assert.equal(isReused(excess), false);
});
