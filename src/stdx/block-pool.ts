/** Memory for long messages. Blocks that are given back are used again: fresh ones cost more than what is copied into them. */
export const BLOCK_BYTES = 65_536;

/**
 * 64 MiB, the size of a large Kubernetes list. V8 marks its whole heap for every few dozen megabytes of new
 * blocks.
 */
const FREE_BLOCKS_MAX = 1024;
let freeBlocksMax = FREE_BLOCKS_MAX;
const freeBlocks: Uint8Array[] = [];

/** Returns a block with arbitrary content. */
export function takeBlock(): Uint8Array {
  return freeBlocks.pop() ?? new Uint8Array(BLOCK_BYTES);
}

/** Takes a block back, which must be out of use. Blocks that are not given back are left to the garbage collector. */
export function giveBlockBack(block: Uint8Array): void {
  if (block.length === BLOCK_BYTES && freeBlocks.length < freeBlocksMax) freeBlocks.push(block);
}

/** After a load: leaves the free blocks to the garbage collector. */
export function dropFreeBlocks(): void {
  freeBlocks.length = 0;
}

/** Keeps fewer free blocks, in a process that has little memory. */
export function limitFreeBlocks(bytesMax: number): void {
  freeBlocksMax = Math.min(FREE_BLOCKS_MAX, bytesMax / BLOCK_BYTES);
}
