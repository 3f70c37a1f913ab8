/**
 * Large buffers that are used again. V8 frees a buffer that has lived for a while only by marking its whole heap, so the bytes that a
 * member allocates decide how often that delays its requests. These are the rules for every block:
 *
 * - Only the code that has taken a block gives it back, and only if it is the block's one holder. Raft entries, event segments and the
 *   chunks of a socket are shared, and whatever reaches a user's code is theirs. Those are left to the garbage collector.
 * - A function never gives back its argument, because the caller may retry with it.
 * - A block that was passed to a socket, a file or zlib is in use until Node.js has reported that write as finished. A response, a
 *   timeout or a closed connection does not show that. After any failure the block is left to the garbage collector.
 *
 * In tests, a block is overwritten when it is given back, so that a further holder reads wrong bytes at once (tests/support/poison.cjs).
 */
import { allocateBytes } from './activity.ts';
import { assert } from './assert.ts';

export const BLOCK_BYTES = 65_536;

const IS_POISONING = Symbol.for('quoin.poison') in globalThis;
const POISON = 0xdb;

/**
 * 64 MiB, the size of a large Kubernetes list. V8 marks its whole heap for every few dozen megabytes of new
 * blocks.
 */
const FREE_BLOCKS_MAX = 1024;
let freeBlocksMax = FREE_BLOCKS_MAX;
const freeBlocks: Uint8Array[] = [];
/** So many of the oldest free blocks have not been used since {@link dropUnusedBlocks} was called. */
let unusedCount = 0;

/**
 * Large blocks come in a few sizes, up to the size of one part of a backup. The pool's limit for free large blocks is
 * `FREE_LARGE_SHARE` of its limit for ordinary ones.
 */
const LARGE_STEP_BYTES = 32 * BLOCK_BYTES;
const LARGE_BLOCK_BYTES_MAX = 6 * LARGE_STEP_BYTES;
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

/**
 * Returns a block of at least `bytes`, with arbitrary content. A new one's size is a power of two, or a multiple of 2 MiB. A free one
 * may be `excess` times as large.
 */
export function takeLargeBlock(bytes: number, excess = 1): Uint8Array {
  if (bytes > LARGE_BLOCK_BYTES_MAX) return allocateBytes(bytes);
  const step = Math.min(2 ** Math.ceil(Math.log2(bytes)), LARGE_STEP_BYTES);
  const length = Math.ceil(bytes / step) * step;
  const at = freeLargeBlocks.findLastIndex(
    (block) => block.length >= length && block.length <= excess * length,
  );
  const block = at < 0 ? allocateBytes(length) : removeLargeBlock(at);
  takenLargeBlocks.add(block);
  return block;
}

/**
 * Returns a buffer of at least `bytes`, with arbitrary content, for a short use. It is a block unless that would waste most of one. It
 * may be much larger, so that a user whose sizes vary does not fill the pool with blocks of every size.
 */
export function takeBlockFor(bytes: number): Uint8Array {
  if (bytes > BLOCK_BYTES) return takeLargeBlock(bytes, 4);
  return bytes > BLOCK_BYTES / 4 ? takeBlock() : new Uint8Array(bytes);
}

function removeLargeBlock(at: number): Uint8Array {
  const block = freeLargeBlocks.splice(at, 1)[0]!;
  freeLargeBytes -= block.length;
  if (at < unusedLargeCount) unusedLargeCount--;
  return block;
}

/** Takes a block back, which must be out of use. Blocks that are not given back are left to the garbage collector. */
export function giveBlockBack(block: Uint8Array): void {
  if (IS_POISONING) {
    assert(!freeBlocks.includes(block) && !freeLargeBlocks.includes(block), 'a block is given back once');
    if (block.length === BLOCK_BYTES || takenLargeBlocks.has(block)) block.fill(POISON);
  }
  if (block.length === BLOCK_BYTES && freeBlocks.length < freeBlocksMax) freeBlocks.push(block);
  if (block.length <= BLOCK_BYTES || !takenLargeBlocks.delete(block)) return;
  freeLargeBlocks.push(block);
  freeLargeBytes += block.length;
  // The oldest go first, because their size may not be in use any more.
  while (freeLargeBytes > freeBlocksMax * BLOCK_BYTES * FREE_LARGE_SHARE) removeLargeBlock(0);
}

/** Leaves the blocks to the garbage collector that nobody has needed since the last call, and returns their size. */
export function dropUnusedBlocks(): number {
  const bytesBefore = freeBytes();
  freeBlocks.splice(0, unusedCount);
  while (unusedLargeCount > 0) removeLargeBlock(0);
  unusedCount = freeBlocks.length;
  unusedLargeCount = freeLargeBlocks.length;
  return bytesBefore - freeBytes();
}

const freeBytes = (): number => freeBlocks.length * BLOCK_BYTES + freeLargeBytes;

/** Keeps fewer free blocks, in a process that has little memory. */
export function limitFreeBlocks(bytesMax: number): void {
  freeBlocksMax = Math.min(FREE_BLOCKS_MAX, bytesMax / BLOCK_BYTES);
}
