import type { StoreCounters } from './store-counters.ts';

export interface StoreOptions {
  /** Bytes of the newest records kept in memory for reads. More is held only until it is committed. */
  readonly ringBytes?: number;
  /** Lowers that size while memory is short. */
  readonly ringBytesNow?: (() => number) | undefined;
  /** A secret 32-bit number: clients that know it could choose keys whose hashes collide. */
  readonly hashSeed?: number;
  /** The keys that one slice of a long transaction changes or visits. The default is {@link SLICE_KEYS}. */
  readonly sliceKeys?: number | undefined;
  /** An index image is due when a start would read more records than this. The default is {@link UNIMAGED_RECORDS_MAX}. */
  readonly unimagedRecordsMax?: number | undefined;
  /** Where operations are counted. By default the store has its own counters. */
  readonly counters?: StoreCounters;
}
