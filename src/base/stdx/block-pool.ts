/** Memory for long messages. Blocks that are given back are used again: fresh ones cost more than what is copied into them. */
import { allocateBytes } from './activity.js';

export const BLOCK_BYTES = 65_536;

/**
 * 64 MiB, the size of a large Kubernetes list. V8 marks its whole heap for every few dozen megabytes of new
 * blocks.
 */
const FREE_BLOCKS_MAX = 1024;
let freeBlocksMax = FREE_BLOCKS_MAX;
const freeBlocks: Uint8Array[] = [];
/** So many of the oldest free blocks have not been used since {@link dropUnusedBlocks} was called. */
let unusedCount = 0;

/** Large blocks have a few sizes, up to that of the largest request. They have this share of the others' room. */
const LARGE_BLOCK_BYTES_MAX = 32 * BLOCK_BYTES;
const FREE_LARGE_SHARE = 1 / 2;
const freeLargeBlocks: Uint8Array[] = [];
let freeLargeBytes = 0;
let unusedLargeCount = 0;
/** Other large buffers that are given back may have further users. */
const takenLargeBlocks = new WeakSet<Uint8Array>();

/** Returns a block with arbitrary content. */
export function takeBlock(): Uint8Array {
  const block = freeBlocks.pop() ?? new Uint8Array(BLOCK_BYTES);
  if (unusedCount > freeBlocks.length) unusedCount--;
  return block;
}

/** Returns a block of at least `bytes`, rounded up to a power of two, with arbitrary content. */
export function takeLargeBlock(bytes: number): Uint8Array {
  const length = bytes > LARGE_BLOCK_BYTES_MAX ? bytes : 2 ** Math.ceil(Math.log2(bytes));
  const at = freeLargeBlocks.findLastIndex((block) => block.length === length);
  const block = at < 0 ? allocateBytes(length) : removeLargeBlock(at);
  if (length <= LARGE_BLOCK_BYTES_MAX) takenLargeBlocks.add(block);
  return block;
}

function removeLargeBlock(at: number): Uint8Array {
  const block = freeLargeBlocks.splice(at, 1)[0]!;
  freeLargeBytes -= block.length;
  if (at < unusedLargeCount) unusedLargeCount--;
  return block;
}

/** Takes a block back, which must be out of use. Blocks that are not given back are left to the garbage collector. */
export function giveBlockBack(block: Uint8Array): void {
  if (block.length === BLOCK_BYTES && freeBlocks.length < freeBlocksMax) freeBlocks.push(block);
  if (block.length <= BLOCK_BYTES || !takenLargeBlocks.delete(block)) return;
  freeLargeBlocks.push(block);
  freeLargeBytes += block.length;
  // The oldest go first, because their size may not be in use any more.
  while (freeLargeBytes > freeBlocksMax * BLOCK_BYTES * FREE_LARGE_SHARE) removeLargeBlock(0);
}

/** Leaves the blocks to the garbage collector that nobody has needed since the last call. */
export function dropUnusedBlocks(): void {
  freeBlocks.splice(0, unusedCount);
  while (unusedLargeCount > 0) removeLargeBlock(0);
  unusedCount = freeBlocks.length;
  unusedLargeCount = freeLargeBlocks.length;
}

/** Keeps fewer free blocks, in a process that has little memory. */
export function limitFreeBlocks(bytesMax: number): void {
  freeBlocksMax = Math.min(FREE_BLOCKS_MAX, bytesMax / BLOCK_BYTES);
}
