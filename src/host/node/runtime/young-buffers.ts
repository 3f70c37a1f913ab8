/**
 * Frees the buffers of large requests while they are young. They hardly fill the young generation, so V8 would start no minor
 * collection for them. It would mark the whole heap after every 64 MiB instead, which costs fifty times as much
 * (docs/decisions/0003-young-generation.md).
 */
import { getHeapStatistics } from 'node:v8';
import { listenToLargeBuffers } from '../../../base/stdx/index.ts';
import { exposeGc } from './collections.ts';

/** The socket's chunks are as much again. With less, a request that waits for its commit would survive twice and become old. */
const COLLECTED_AFTER_BYTES = 12 * 1024 * 1024;
/** A minor collection finishes a marking that is in progress, and in a larger heap that would be a long pause. */
const HEAP_BYTES_MAX = 64 * 1024 * 1024;

/** Takes effect for the life of the process. */
export function collectYoungBuffers(): void {
  let collect: ReturnType<typeof exposeGc> | undefined;
  let allocatedBytes = 0;
  listenToLargeBuffers((bytes) => {
    allocatedBytes += bytes;
    if (allocatedBytes < COLLECTED_AFTER_BYTES) return;
    allocatedBytes = 0;
    if (getHeapStatistics().used_heap_size > HEAP_BYTES_MAX) return;
    collect ??= exposeGc();
    collect({ type: 'minor' });
  });
}
