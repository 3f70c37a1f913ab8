/**
 * Estimates how many bytes a request adds to the backend. The estimate is etcd's, so the quota is reached after the
 * same number of requests. A request with cost 0 always passes.
 */
import type { RequestOp, TxnRequest } from '../../rpc/wire/index.ts';

/** An upper bound on what a backend record needs besides its key and value. */
const PUT_OVERHEAD_BYTES = 256;

export const LEASE_GRANT_COST = 64;

export function costOfPut(keyBytes: number, valueBytes: number): number {
  return PUT_OVERHEAD_BYTES + keyBytes + valueBytes;
}

/** Returns the cost of the more expensive branch, regardless of which one is taken. */
export function costOfTxn(request: TxnRequest): number {
  return Math.max(costOfOps(request.success), costOfOps(request.failure));
}

function costOfOps(ops: readonly RequestOp[]): number {
  let cost = 0;
  for (let i = 0; i < ops.length; i++) {
    const { requestPut, requestTxn } = ops[i]!;
    if (requestPut !== undefined) cost += costOfPut(requestPut.key.length, requestPut.value.length);
    else if (requestTxn !== undefined) cost += costOfTxn(requestTxn);
  }
  return cost;
}
