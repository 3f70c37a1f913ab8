export {
  dataBytesMax,
  heapNeededFor,
  heapWantedFor,
  memoryNeededFor,
  WARNING_SHARE,
} from './capacity.js';
export {
  type Memory,
  type MemoryPlan,
  type MemorySource,
  type MemoryUse,
  memoryPlan,
  UNLIMITED_PLAN,
} from './plan.js';
