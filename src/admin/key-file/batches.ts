/** Divides writes into transactions for the mirror, an import, an undo and the console. A cluster does not tell its limits, so only its refusals show them. */

/** etcd's default for `--max-txn-ops`. */
export const BATCH_ITEMS_DEFAULT = 128;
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

/** The texts of etcd and gRPC, which a proxy may wrap in its own. */
const SIZE_REFUSALS = /request is too large|too many operations in txn request|larger than max/;

/** True if a cluster, a proxy or the console has refused a message for its bytes or its operations. */
export function isSizeRefusal(error: unknown): error is Error {
  if (!(error instanceof Error)) return false;
  const { code, reason } = error as { code?: unknown; reason?: unknown };
  const isGrpcStatus = typeof code === 'number';
  return isGrpcStatus ? SIZE_REFUSALS.test(error.message) : reason === 'TOO_LARGE';
}

/**
 * Sends a batch whole, or in parts if it is refused for its size. Stops at the first result of `send` other than undefined, and resolves
 * with it. If a single item is refused, the error names its key.
 */
export async function sendInParts<T, R>(
  batch: readonly T[],
  keyOf: (item: T) => string,
  send: (part: readonly T[]) => Promise<R | undefined>,
): Promise<R | undefined> {
  try {
    return await send(batch);
  } catch (error) {
    if (!isSizeRefusal(error)) throw error;
    if (batch.length === 1) {
      error.message = `the key ${JSON.stringify(keyOf(batch[0]!))} is too large for the cluster (${error.message})`;
      throw error;
    }
  }
  const itemsMax = Math.min(BATCH_ITEMS_DEFAULT, Math.ceil(batch.length / 2));
  for (const part of batchesOf(batch, itemsMax, () => 0)) {
    const result = await sendInParts(part, keyOf, send);
    if (result !== undefined) return result;
  }
  return undefined;
}
