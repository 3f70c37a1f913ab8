/**
 * The available memory, and the shares that client requests and caches may use. The rest is left for the log and
 * the store.
 */
import { totalmem } from 'node:os';

/** The limit applies separately to requests that wait for the log and to those still being received. */
const REQUEST_BYTES_MAX = 256 * 1024 * 1024;
const REQUEST_SHARE = 1 / 16;
/** Enough for a few requests of the default maximum size. */
const REQUEST_BYTES_MIN = 8 * 1024 * 1024;
const CACHE_SHARE = 1 / 8;
/** A range is held once until it is sent. The response to a transaction may be copied three times. */
const RANGE_SHARE = 1 / 2;
const TXN_SHARE = 1 / 8;
/** gRPC's libraries accept no longer message. */
const RESPONSE_BYTES_MAX = 2 ** 31 - 1;

/** The machine's memory, or the limit of the process's control group. */
export function memoryBytes(): number {
  // Without a limit this is 0, or more than the machine has.
  const limit = process.constrainedMemory();
  return limit > 0 ? Math.min(limit, totalmem()) : totalmem();
}

export function requestBytesMax(memory = memoryBytes()): number {
  return Math.max(REQUEST_BYTES_MIN, Math.min(REQUEST_BYTES_MAX, Math.floor(memory * REQUEST_SHARE)));
}

/** The size of a cache or buffer that has `bytesMax` if there is plenty of memory. */
export function cacheBytes(bytesMax: number, memory = memoryBytes()): number {
  return Math.min(bytesMax, Math.floor(memory * CACHE_SHARE));
}

/** The largest response to a range, and to a transaction or a delete. */
export function responseLimits(memory = memoryBytes()): { rangeBytesMax: number; txnBytesMax: number } {
  const share = (part: number): number => Math.min(RESPONSE_BYTES_MAX, Math.floor(memory * part));
  return { rangeBytesMax: share(RANGE_SHARE), txnBytesMax: share(TXN_SHARE) };
}
