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

/** Large blocks are a multiple of the others, up to the size of the largest request. They have this share of their room. */
const LARGE_BLOCK_BYTES_MAX = 32 * BLOCK_BYTES;
const FREE_LARGE_SHARE = 1 / 2;
const freeLargeBlocks: Uint8Array[] = [];
let freeLargeBytes = 0;
/** Other large buffers that are given back may have further users. */
const takenLargeBlocks = new WeakSet<Uint8Array>();

/** Returns a block with arbitrary content. */
export function takeBlock(): Uint8Array {
  return freeBlocks.pop() ?? new Uint8Array(BLOCK_BYTES);
}

/** Returns a block of at least `bytes`, rounded up to a multiple of {@link BLOCK_BYTES}, with arbitrary content. */
export function takeLargeBlock(bytes: number): Uint8Array {
  const length = Math.ceil(bytes / BLOCK_BYTES) * BLOCK_BYTES;
  const at = freeLargeBlocks.findLastIndex((block) => block.length === length);
  if (at >= 0) freeLargeBytes -= length;
  const block = at < 0 ? allocateBytes(length) : freeLargeBlocks.splice(at, 1)[0]!;
  if (length <= LARGE_BLOCK_BYTES_MAX) takenLargeBlocks.add(block);
  return block;
}

/** Takes a block back, which must be out of use. Blocks that are not given back are left to the garbage collector. */
export function giveBlockBack(block: Uint8Array): void {
  if (block.length === BLOCK_BYTES && freeBlocks.length < freeBlocksMax) freeBlocks.push(block);
  if (block.length <= BLOCK_BYTES || !takenLargeBlocks.delete(block)) return;
  freeLargeBlocks.push(block);
  freeLargeBytes += block.length;
  // The oldest go first, because their size may not be in use any more.
  while (freeLargeBytes > freeBlocksMax * BLOCK_BYTES * FREE_LARGE_SHARE)
    freeLargeBytes -= freeLargeBlocks.shift()!.length;
}

/** After a load: leaves the free blocks to the garbage collector. */
export function dropFreeBlocks(): void {
  freeBlocks.length = 0;
  freeLargeBlocks.length = 0;
  freeLargeBytes = 0;
}

/** Keeps fewer free blocks, in a process that has little memory. */
export function limitFreeBlocks(bytesMax: number): void {
  freeBlocksMax = Math.min(FREE_BLOCKS_MAX, bytesMax / BLOCK_BYTES);
}
