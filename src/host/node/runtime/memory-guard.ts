/**
 * Keeps garbage from exhausting a small container. V8 lets 64 MiB of dead buffers pile up before it collects them, whatever
 * the limit is, and the C library keeps the memory that they had (docs/decisions/0013-fair-shares.md).
 */
import { openSync, readSync } from 'node:fs';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { limitFreeBlocks, listenToActivity } from '../../../base/stdx/index.js';
import { cacheBytes, memoryBytes } from './memory-limit.js';

const MIB = 1024 * 1024;
/** With more memory than this, V8's own limits are low enough. */
const GUARDED_BYTES_MAX = 1024 * MIB;
/** The rest is left for the kernel, and for the pages of the program and the database. */
const USABLE_SHARE = 0.8;
const GROWTH_BYTES_MIN = 6 * MIB;
/** Above this share, a collection is repeated thoroughly if the last such one left this much less. */
const THOROUGH_SHARE = 0.65;
const THOROUGH_GROWTH_BYTES = 24 * MIB;
/** A byte of activity may allocate this many. */
const BYTES_PER_ACTIVITY = 8;
/** glibc's parameter, and its initial value. Setting it keeps it from growing, so that large buffers are unmapped when freed. */
const M_MMAP_THRESHOLD = -3;
const MMAP_BYTES_MIN = 128 * 1024;

export interface GuardedProcess {
  usedBytes(): number;
  /** A thorough collection also makes V8 return its empty pages, but takes ten times as long. */
  collect(isThorough?: boolean): void;
}

/** Returns the check, which collects whenever half of the room that the last collection left has been used. */
export function guardOf(process: GuardedProcess, memory: number): () => number {
  const limitAfter = (used: number): number =>
    used + Math.max(GROWTH_BYTES_MIN, (memory * USABLE_SHARE - used) / 2);
  let limit = limitAfter(process.usedBytes());
  let thoroughAt = memory * THOROUGH_SHARE;
  return () => {
    let used = process.usedBytes();
    if (used >= limit) {
      process.collect();
      used = process.usedBytes();
      if (used >= thoroughAt) {
        process.collect(true);
        used = process.usedBytes();
        thoroughAt = Math.max(memory * THOROUGH_SHARE, used + THOROUGH_GROWTH_BYTES);
      }
      limit = limitAfter(used);
    }
    return (limit - used) / BYTES_PER_ACTIVITY;
  };
}

/** Returns the call that gives free heap pages back to the system. Only glibc has it, and needs it. */
async function tuneAllocator(): Promise<() => void> {
  try {
    const library = (await import('koffi')).default.load(null);
    const trim = library.func('int malloc_trim(size_t)');
    library.func('int mallopt(int, int)')(M_MMAP_THRESHOLD, MMAP_BYTES_MIN);
    return () => trim(0);
  } catch {
    return () => {};
  }
}

/** Takes effect for the life of the process. */
export async function guardMemory(memory = memoryBytes()): Promise<void> {
  limitFreeBlocks(cacheBytes(Number.POSITIVE_INFINITY, 1 / 2, memory));
  if (process.platform !== 'linux' || memory > GUARDED_BYTES_MAX) return;
  let fd: number;
  try {
    fd = openSync('/proc/self/status', 'r');
  } catch {
    // A chroot may lack /proc.
    return;
  }
  const text = Buffer.alloc(4096);
  const usedBytes = (): number => {
    const status = text.toString('latin1', 0, readSync(fd, text, 0, text.length, 0));
    return Number(/^RssAnon:\s+(\d+)/m.exec(status)?.[1] ?? 0) * 1024;
  };
  setFlagsFromString('--expose-gc');
  // Otherwise dead buffers would be freed only some time after the collection.
  setFlagsFromString('--no-concurrent-array-buffer-sweeping');
  const gc = runInNewContext('gc') as (options?: object) => void;
  const trim = await tuneAllocator();
  const collect = (isThorough = false): void => {
    if (isThorough) gc({ type: 'major', execution: 'sync', flavor: 'last-resort' });
    else gc();
    trim();
  };
  listenToActivity(guardOf({ usedBytes, collect }, memory));
}
