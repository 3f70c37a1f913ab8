/**
 * How much data fits into a memory and into a heap, and the reverse (docs/decisions/0016-memory-for-data.md). As in `plan.ts`,
 * sizes are in MiB unless their names end in `Bytes`.
 */
export const MIB = 2 ** 20;

/** The least memory that a member should have, and how much of that it needs for purposes other than its data. */
export const SMALL_MEMORY = 256;
export const SMALL_OVERHEAD = 156;
/** Buffers and garbage grow with the memory, up to a limit. */
const OVERHEAD_SHARE = 1 / 5;
const OVERHEAD_MAX = 1536;
/** A member with less memory than it should have is still useful for a little data. */
const DATA_SHARE_MIN = 1 / 4;

/** A member warns from this share of a limit on. */
export const WARNING_SHARE = 0.75;
/**
 * In ordinary operation a part of the overhead is unused. These shares of it let the data and the clients' watchers,
 * calls and connections exceed their limit. See `graceBytes` and `burstBytes` in `MemoryPlan`.
 */
export const GRACE_SHARE = 1 / 15;
export const BURST_SHARE = 1 / 5;

/** The program's own part of the heap, with the objects of ordinary traffic. */
export const PROGRAM_HEAP = 48;
/** The share of the rest that is for lasting objects. Requests, growing tables and the collector need the remainder. */
const LASTING_HEAP_SHARE = 3 / 4;
/** At most this share of {@link lastingMax} is closed to leases, and reserved for watchers, open calls and connections. */
export const HEAP_BURST_SHARE_MAX = 1 / 4;
/** Node.js never chooses more. A larger heap would hold more leases than a `Map` can, and take seconds to collect. */
const WANTED_HEAP_MAX = 4096;
/** Advice is rounded up to this. */
const STEP = 64;

export function dataMax(memory: number): number {
  const overhead = SMALL_OVERHEAD + Math.max(0, memory - SMALL_MEMORY) * OVERHEAD_SHARE;
  return Math.max(memory - Math.min(overhead, OVERHEAD_MAX), memory * DATA_SHARE_MIN);
}

/** Returns how much of a heap is available for leases, watchers, open calls and connections. */
export function lastingMax(heap: number): number {
  return Math.max(heap - PROGRAM_HEAP, heap / 8) * LASTING_HEAP_SHARE;
}

/** The most memory that the data may need on a member with `memoryBytes`. */
export function dataBytesMax(memoryBytes: number): number {
  return Math.floor(dataMax(memoryBytes / MIB) * MIB);
}

/** The memory with which a member holds `dataBytes` without a warning. */
export function memoryNeededFor(dataBytes: number): number {
  const limit = dataBytes / MIB / WARNING_SHARE;
  const growing = SMALL_MEMORY + (limit - dataMax(SMALL_MEMORY)) / (1 - OVERHEAD_SHARE);
  return inSteps(Math.max(SMALL_MEMORY, Math.min(growing, limit + OVERHEAD_MAX)));
}

/** The heap with which `memoryBytes` runs out first, whatever fills it. */
export function heapWantedFor(memoryBytes: number): number {
  const memory = memoryBytes / MIB;
  const data = dataMax(memory);
  const lasting = data + (memory - data) * (BURST_SHARE + GRACE_SHARE);
  return Math.min(WANTED_HEAP_MAX, Math.ceil(PROGRAM_HEAP + lasting / LASTING_HEAP_SHARE)) * MIB;
}

/** The heap that holds lasting objects of `lastingBytes` without a warning, on a member whose plan has `burstBytes`. */
export function heapNeededFor(lastingBytes: number, burstBytes: number): number {
  const limit = lastingBytes / MIB / WARNING_SHARE;
  const lasting = Math.min(limit + burstBytes / MIB, limit / (1 - HEAP_BURST_SHARE_MAX));
  return Math.ceil(PROGRAM_HEAP + lasting / LASTING_HEAP_SHARE) * MIB;
}

function inSteps(size: number): number {
  return Math.ceil(size / STEP) * STEP * MIB;
}
