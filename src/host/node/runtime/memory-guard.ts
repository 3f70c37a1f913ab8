/**
 * Keeps garbage from exhausting a small container. V8 lets 64 MiB of dead buffers pile up before it collects them, whatever
 * the limit is, and the C library keeps the memory that they had (docs/decisions/0013-fair-shares.md).
 */

import { openSync, readSync } from 'node:fs';
import { setFlagsFromString } from 'node:v8';
import type { MemoryPlan } from '../../../base/memory/index.ts';
import { limitFreeBlocks, listenToActivity } from '../../../base/stdx/index.ts';
import { systemAllocator } from './allocator.ts';
import { exposeGc } from './collections.ts';
import { anonymousBytes } from './memory-limit.ts';

const MIB = 1024 * 1024;
/** With more memory than this, the pace of V8's own collections is enough (`old-generation.ts`). */
const GUARDED_BYTES_MAX = 1024 * MIB;
/** This is left for the kernel, and for the pages of the program and the database. */
const KEPT_SHARE = 0.2;
const KEPT_BYTES_MAX = 128 * MIB;
/** The least growth between two collections. */
const GROWTH_BYTES_MIN = 6 * MIB;
const GROWTH_SHARE_MIN = 1 / 50;
/** Within this multiple of the kept memory from the limit, a collection is repeated thoroughly if the last such one left this much less. */
const THOROUGH_KEPT_FACTOR = 1.75;
const THOROUGH_GROWTH_BYTES = 24 * MIB;
/** A byte of activity may allocate this many. */
const BYTES_PER_ACTIVITY = 8;
/** glibc's initial threshold. Setting it keeps it from growing, so that large buffers are unmapped when freed. */
const MMAP_BYTES_MIN = 128 * 1024;
/** How often the guard follows the plan. */
const FOLLOW_MS = 10_000;

export interface GuardedProcess {
  usedBytes(): number;
  /** A thorough collection also makes V8 return its empty pages, but takes ten times as long. */
  collect(isThorough?: boolean): void;
}

/** Returns the check, which collects whenever half of the available memory that the last collection left has been used. */
export function guardOf(process: GuardedProcess, memory: number): () => number {
  const kept = Math.min(KEPT_BYTES_MAX, memory * KEPT_SHARE);
  const limitAfter = (used: number): number =>
    used + Math.max(GROWTH_BYTES_MIN, memory * GROWTH_SHARE_MIN, (memory - kept - used) / 2);
  const thoroughMin = memory - kept * THOROUGH_KEPT_FACTOR;
  let limit = limitAfter(process.usedBytes());
  let thoroughAt = thoroughMin;
  return () => {
    let used = process.usedBytes();
    if (used >= limit) {
      process.collect();
      used = process.usedBytes();
      if (used >= thoroughAt) {
        process.collect(true);
        used = process.usedBytes();
        thoroughAt = Math.max(thoroughMin, used + THOROUGH_GROWTH_BYTES);
      }
      limit = limitAfter(used);
    }
    return (limit - used) / BYTES_PER_ACTIVITY;
  };
}

/** Takes effect for the life of the process. */
export function guardMemory(plan: () => MemoryPlan): void {
  let guarded: GuardedProcess | undefined;
  let guardedBytes = 0;
  const follow = (): void => {
    const { memoryBytes, blockPoolBytes } = plan();
    limitFreeBlocks(blockPoolBytes);
    if (memoryBytes === guardedBytes) return;
    guardedBytes = memoryBytes;
    if (memoryBytes > GUARDED_BYTES_MAX) return listenToActivity(() => Number.POSITIVE_INFINITY);
    guarded ??= prepareProcess();
    if (guarded !== undefined) listenToActivity(guardOf(guarded, memoryBytes));
  };
  setInterval(follow, FOLLOW_MS).unref();
  follow();
}

export function prepareProcess(): GuardedProcess | undefined {
  if (process.platform !== 'linux') return undefined;
  let fd: number;
  try {
    fd = openSync('/proc/self/status', 'r');
  } catch {
    // A chroot may lack /proc.
    return undefined;
  }
  const text = Buffer.alloc(4096);
  const usedBytes = (): number =>
    anonymousBytes(text.toString('latin1', 0, readSync(fd, text, 0, text.length, 0)));
  // Otherwise dead buffers would be freed only some time after the collection.
  setFlagsFromString('--no-concurrent-array-buffer-sweeping');
  const gc = exposeGc();
  const allocator = systemAllocator();
  allocator?.mapFrom(MMAP_BYTES_MIN);
  const collect = (isThorough = false): void => {
    if (isThorough) gc({ type: 'major', execution: 'sync', flavor: 'last-resort' });
    else gc();
    allocator?.trim();
  };
  return { usedBytes, collect };
}
