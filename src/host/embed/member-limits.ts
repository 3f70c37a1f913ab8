/** The limits of a member in the memory that this process has. */
import type { MemberLimits } from '../../member/assembly/index.js';
import {
  cacheBytes,
  memoryBytes,
  requestBytesMax,
  responseBytesBeside,
  responseBytesMax,
  waitingBytesBeside,
} from '../node/runtime/memory-limit.js';

/** Records kept in memory beside the backend's pages, which the system caches too. */
const RING_BYTES = 64 * 1024 * 1024;
const EVENT_LOG_BYTES = 16 * 1024 * 1024;

export function memberLimits(): MemberLimits {
  const memory = memoryBytes();
  return {
    memoryBytes,
    requestBytesMax: requestBytesMax(memory),
    responseBytesMax: responseBytesMax(memory),
    // etcd holds all its responses in memory, so this is more than it can serve at once.
    responseFileBytesMax: memory,
    responseBytesBeside: (freeBytes) => responseBytesBeside(freeBytes, memory),
    waitingBytesBeside,
    bufferBytesMax: cacheBytes(Number.POSITIVE_INFINITY, 1, memory),
    ringBytes: cacheBytes(RING_BYTES, 2, memory),
    ringBytesBeside: (indexBytes) => cacheBytes(RING_BYTES, 2, memory - indexBytes),
    eventLogBytes: cacheBytes(EVENT_LOG_BYTES, 1 / 2, memory),
  };
}
