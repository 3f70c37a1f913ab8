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
}
