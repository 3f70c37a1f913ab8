import { EARNED_PER_BYTE, EARNED_PER_PUT, HASHED_BYTES_PER_DELETE } from './limits.ts';

/** Counts a store's operations since its creation. The counts survive a replacement of its content. */
export class StoreCounters {
  puts = 0;
  /** The bytes of the keys and values that were put. */
  putBytes = 0;
  /** Counts delete operations rather than deleted keys. */
  deletes = 0;
  ranges = 0;
  /** Write transactions that do not have exactly one operation. */
  txns = 0;
  /** Records that compactions have removed. */
  compactedRecords = 0;
  /** The work of compactions and their hashes. The unit is the removal of one small record. */
  compactionWork = 0;

  /** The compaction work that the puts have earned. */
  get earnedWork(): number {
    return this.puts * EARNED_PER_PUT + (this.putBytes / HASHED_BYTES_PER_DELETE) * EARNED_PER_BYTE;
  }
}
