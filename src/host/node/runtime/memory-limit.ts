/**
 * The available memory, and the shares that requests, responses and caches may use. The rest is left for the program, the
 * store's index and garbage (docs/decisions/0013-fair-shares.md).
 */
import { totalmem } from 'node:os';

const MIB = 1024 * 1024;
/** The limit applies separately to the requests that are being received and to each queue in which they wait. */
const REQUEST_BYTES_MAX = 256 * MIB;
const REQUEST_SHARE = 1 / 16;
/** Enough for a few requests of the default maximum size. */
const REQUEST_BYTES_MIN = 8 * MIB;
/** The shares are of what exceeds this, which is for the program, its garbage, and the copies of the writes in progress. */
const BASE_BYTES = 192 * MIB;
const SPARE_BYTES_MIN = 64 * MIB;
const RESPONSE_SHARE = 1 / 2;
/** Responses and waiting requests borrow what the data has not taken yet. With the minimum they still move. */
const BORROWED_RESPONSE_SHARE = 0.65;
const RESPONSE_BYTES_MIN = 12 * MIB;
/** A larger member keeps up to this much more for its responses. */
const RESPONSE_BYTES_KEPT_MAX = 512 * MIB;
const BORROWED_WAITING_SHARE = 1 / 4;
const WAITING_BYTES_MIN = 12 * MIB;
const CACHE_SHARE = 1 / 16;

/** The machine's memory, or the limit of the process's control group. */
export function memoryBytes(): number {
  // Without a limit this is 0, or more than the machine has.
  const limit = process.constrainedMemory();
  return limit > 0 ? Math.min(limit, totalmem()) : totalmem();
}

function spareBytes(memory: number): number {
  return Math.max(SPARE_BYTES_MIN, memory - BASE_BYTES);
}

export function requestBytesMax(memory = memoryBytes()): number {
  const share = Math.floor(spareBytes(memory) * REQUEST_SHARE);
  return Math.max(REQUEST_BYTES_MIN, Math.min(REQUEST_BYTES_MAX, share));
}

/** The memory of all responses together. */
export function responseBytesMax(memory = memoryBytes()): number {
  return Math.floor(spareBytes(memory) * RESPONSE_SHARE);
}

/** The memory of all responses while the data is `freeBytes` below its limit. */
export function responseBytesBeside(freeBytes: number, memory: number): number {
  return (
    RESPONSE_BYTES_MIN +
    cacheBytes(RESPONSE_BYTES_KEPT_MAX, 1, memory) +
    Math.floor(freeBytes * BORROWED_RESPONSE_SHARE)
  );
}

/** The same for requests that have been received and wait. */
export function waitingBytesBeside(freeBytes: number): number {
  return WAITING_BYTES_MIN + Math.floor(freeBytes * BORROWED_WAITING_SHARE);
}

/** The size of a cache or buffer that has `bytesMax` if there is plenty of memory. `weight` is its relative claim. */
export function cacheBytes(bytesMax: number, weight = 1, memory = memoryBytes()): number {
  return Math.min(bytesMax, Math.floor(spareBytes(memory) * CACHE_SHARE * weight));
}
