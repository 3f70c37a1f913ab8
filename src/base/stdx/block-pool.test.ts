import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  BLOCK_BYTES,
  dropUnusedBlocks,
  giveBlockBack,
  limitFreeBlocks,
  takeBlock,
  takeLargeBlock,
} from './block-pool.ts';

test('the pool keeps as many blocks as were needed since it was last checked', () => {
  for (const take of [takeBlock, () => takeLargeBlock(2 * BLOCK_BYTES)]) {
    const blocks = Array.from({ length: 5 }, take);
    blocks.forEach(giveBlockBack);
    dropUnusedBlocks();
    for (let i = 0; i < 10; i++) [take(), take()].forEach(giveBlockBack);
    assert.equal(dropUnusedBlocks(), 3 * blocks[0]!.length);
    assert.equal(Array.from({ length: 5 }, take).filter((block) => blocks.includes(block)).length, 2);
  }
});

test('a large block is used again once, and only if it came from the pool and there is room', () => {
  const BYTES = 4 * BLOCK_BYTES;
  const isReused = (block: Uint8Array): boolean => takeLargeBlock(BYTES - 1) === block;
  const [own, foreign] = [takeLargeBlock(BYTES), new Uint8Array(BYTES)];
  for (const block of [own, foreign]) giveBlockBack(block);
  assert.deepEqual([isReused(own), isReused(own)], [true, false]);
  giveBlockBack(own);
  dropUnusedBlocks();
  dropUnusedBlocks();
  assert.equal(isReused(own), false);
  limitFreeBlocks(BYTES);
  const excess = takeLargeBlock(BYTES);
  giveBlockBack(excess);
  assert.equal(isReused(excess), false);
});
