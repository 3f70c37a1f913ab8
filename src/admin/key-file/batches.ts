/** Stays below etcd's default request limit of 1.5 MiB. A larger item gets a transaction of its own. */
const BATCH_BYTES_MAX = 1024 * 1024;
/** The encoding of an item's guards and operations, without its keys and its value. */
const ITEM_OVERHEAD_BYTES = 96;

/** Divides items into transactions, in order. */
export function batchesOf<T>(items: readonly T[], itemsMax: number, bytesOf: (item: T) => number): T[][] {
  const batches: T[][] = [];
  let bytes = 0;
  for (const item of items) {
    const size = ITEM_OVERHEAD_BYTES + bytesOf(item);
    if (batches.length === 0 || batches.at(-1)!.length === itemsMax || bytes + size > BATCH_BYTES_MAX) {
      batches.push([]);
      bytes = 0;
    }
    batches.at(-1)!.push(item);
    bytes += size;
  }
  return batches;
}
