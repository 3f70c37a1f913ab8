import type { StoreCounters } from './store-counters.js';

export interface StoreOptions {
  /** Bytes of the newest records kept in memory for reads. More is held only until it is committed. */
  readonly ringBytes?: number;
  /** A secret 32-bit number: clients that know it could choose keys whose hashes collide. */
  readonly hashSeed?: number;
  /** Keys that a slice of a long transaction changes or looks at; default: {@link SLICE_KEYS}. */
  readonly sliceKeys?: number | undefined;
  /** Where operations are counted; default: counters of its own. */
  readonly counters?: StoreCounters;
}
