/**
 * Divides a process's memory between its data and its buffers. These are pure functions, which measure and allocate
 * nothing.
 *
 * Start with `capacity.ts`, which computes how much data fits into a given memory and heap, and how much memory given
 * data needs. `plan.ts` then derives the budget of every queue and cache from what remains.
 */
export {
  dataBytesMax,
  heapNeededFor,
  heapWantedFor,
  memoryNeededFor,
  WARNING_SHARE,
} from './capacity.ts';
export {
  type Memory,
  type MemoryPlan,
  type MemorySource,
  type MemoryUse,
  memoryPlan,
  UNLIMITED_PLAN,
} from './plan.ts';
