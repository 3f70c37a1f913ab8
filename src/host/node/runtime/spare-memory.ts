/**
 * Returns memory to the system during and after a period of load. V8 rarely collects while idle, and the C library keeps
 * free space between live buffers (docs/decisions/0006-memory-of-a-member.md).
 */
import { Buffer } from 'node:buffer';
import { getHeapStatistics } from 'node:v8';
import { dropUnusedBlocks } from '../../../base/stdx/index.ts';
import { systemAllocator } from './allocator.ts';

/** The interval between load checks. */
const LOOK_MS = 5000;
/** An idle member uses 0.01 to 0.03 CPUs. */
const LOAD_PROCESSORS_MIN = 0.05;
/** A short pause does not count as the end of the load. */
const QUIET_LOOKS = 3;
/** The pool keeps the blocks that were needed within this many checks. */
const POOL_LOOKS = 3;
/** Dropping this much starts a collection. Under a light load, the next one could be a minute away. */
const DROPPED_BYTES_MIN = 16 * 1024 * 1024;
/** Under load the free pages are returned after this much CPU time, because using them again costs page faults. */
const TRIM_CPU_MS_MIN = 500;
/** The pool's threads commit the backend in turn. Each would keep an arena as large as a commit, which no trim releases. */
const ARENAS_MAX = 4;
/** A mapping of its own costs a page fault for each page, so that is only for buffers beyond the largest request. */
const MAPPED_BYTES_MIN = 4 * 1024 * 1024;
/** V8 begins to collect when 64 MiB have been allocated outside of its heap since the last time. */
const PROMPTING_BYTES = 80 * 1024 * 1024;
/** An empty member has 40 MiB in its heap and in buffers. With less than this, a collection would free little. */
const COLLECTED_BYTES_MIN = 56 * 1024 * 1024;

/** Decides from the process's cumulative CPU time when to return memory: once after each period of load. */
export class LoadEnds {
  #cpuMs = 0;
  /** Idle checks left until memory is returned; undefined if there has been no load since the last time. */
  #looksLeft: number | undefined;

  look(cpuMs: number, elapsedMs = LOOK_MS): boolean {
    const processors = (cpuMs - this.#cpuMs) / elapsedMs;
    this.#cpuMs = cpuMs;
    if (processors >= LOAD_PROCESSORS_MIN) {
      this.#looksLeft = QUIET_LOOKS;
      return false;
    }
    if (this.#looksLeft === undefined) return false;
    this.#looksLeft--;
    if (this.#looksLeft > 0) return false;
    this.#looksLeft = undefined;
    return true;
  }
}

/**
 * Triggers an incremental collection; `gc()` would pause the process for the whole of it. The buffer is never
 * touched, so it uses no physical memory. It comes from a call because a bundler would remove an unused
 * `new`.
 */
export function promptCollection(): void {
  try {
    Buffer.allocUnsafeSlow(PROMPTING_BYTES);
  } catch {
    // The address space may be limited (`ulimit -v`). V8 then collects when it has to.
  }
}

/** Runs for the life of the process, without keeping it alive. */
export function returnSpareMemory(): void {
  const allocator = systemAllocator();
  const { MALLOC_ARENA_MAX, MALLOC_MMAP_THRESHOLD_, GLIBC_TUNABLES } = process.env;
  if (!MALLOC_ARENA_MAX && !GLIBC_TUNABLES?.includes('arena_max')) allocator?.limitArenas(ARENAS_MAX);
  if (!MALLOC_MMAP_THRESHOLD_ && !GLIBC_TUNABLES?.includes('mmap_threshold'))
    allocator?.mapFrom(MAPPED_BYTES_MIN);
  const trim = (): void => void allocator?.trimInPool();
  const ends = new LoadEnds();
  let looks = 0;
  let trimmedCpuMs = 0;
  const timer = setInterval(() => {
    const { user, system } = process.cpuUsage();
    const cpuMs = (user + system) / 1000;
    if (++looks % POOL_LOOKS === 0 && dropUnusedBlocks() >= DROPPED_BYTES_MIN) promptCollection();
    if (cpuMs - trimmedCpuMs >= TRIM_CPU_MS_MIN) {
      trimmedCpuMs = cpuMs;
      trim();
    }
    if (!ends.look(cpuMs)) return;
    // Blocks that were dropped after this collection would stay in an idle member.
    dropUnusedBlocks();
    const heap = getHeapStatistics();
    if (heap.used_heap_size + heap.external_memory >= COLLECTED_BYTES_MIN) promptCollection();
    setTimeout(trim, LOOK_MS).unref();
  }, LOOK_MS);
  timer.unref();
}
