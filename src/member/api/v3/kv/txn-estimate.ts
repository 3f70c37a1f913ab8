/** Finds out what a transaction will read, before it is run. */

import { compareBytes, type KeySpan, spanOfRange } from '../../../../base/stdx/index.ts';
import { RangeRequest, RequestOp, type TxnRequest } from '../../../../rpc/wire/index.ts';
import type { Store } from '../../../../store/mvcc/index.ts';

export interface TxnEstimate {
  /** Compares and operations, in all branches. */
  items: number;
  /** True if it may read more keys than it names, or old revisions. The bytes of those are not counted below. */
  hasIntervals: boolean;
  deletedRanges: number;
  /** The current size of the KeyValues that it may return, in all branches. */
  valueBytes: number;
  /** The size of the values that it may write again without sending them. */
  keptBytes: number;
  /** The oldest revision that it may read. */
  oldestRevision: number;
}

export function estimateTxn(store: Store, request: TxnRequest): TxnEstimate {
  const estimate = {
    items: 0,
    hasIntervals: false,
    deletedRanges: 0,
    valueBytes: 0,
    keptBytes: 0,
    oldestRevision: store.revision,
  };
  addTxn(store, request, estimate);
  return estimate;
}

function addTxn(store: Store, { compare, success, failure }: TxnRequest, estimate: TxnEstimate): void {
  estimate.items += compare.length + success.length + failure.length;
  for (const { rangeEnd } of compare) estimate.hasIntervals ||= rangeEnd.length > 0;
  for (const op of success) addOp(store, op, estimate);
  for (const op of failure) addOp(store, op, estimate);
}

function addOp(store: Store, op: RequestOp, estimate: TxnEstimate): void {
  const { requestRange: range, requestPut: put, requestDeleteRange: deletion, requestTxn } = op;
  if (requestTxn !== undefined) return addTxn(store, requestTxn, estimate);
  if (deletion !== undefined && deletion.rangeEnd.length > 0) estimate.deletedRanges++;
  if (put?.ignoreValue === true) estimate.keptBytes += store.lengthOf(put.key, 0, put.key.length);
  const read = range ?? ((put ?? deletion)?.prevKv === true ? (put ?? deletion) : undefined);
  if (read === undefined) return;
  if (range !== undefined && range.revision > 0)
    estimate.oldestRevision = Math.min(estimate.oldestRevision, range.revision);
  if (((range ?? deletion)?.rangeEnd.length ?? 0) > 0 || (range?.revision ?? 0) > 0)
    estimate.hasIntervals = true;
  else estimate.valueBytes += store.lengthOf(read.key, 0, read.key.length);
}

/** Returns a transaction that changes nothing, and whose response is about as large. */
export function readsOf({ compare, success, failure }: TxnRequest): TxnRequest {
  return { compare, success: readsOfBranch(success), failure: readsOfBranch(failure) };
}

/** Leaves out the ranges of keys that an earlier operation has deleted. */
function readsOfBranch(ops: readonly RequestOp[]): RequestOp[] {
  const deleted: KeySpan[] = [];
  const isGone = ({ requestRange: range }: RequestOp): boolean => {
    if (range === undefined || range.revision > 0) return false;
    const span = spanOfRange(range.key, range.rangeEnd);
    return deleted.some((outer) => covers(outer, span));
  };
  return ops.flatMap((op) => {
    const reads = readOf(op).filter((read) => !isGone(read));
    const { requestDeleteRange: deletion } = op;
    if (deletion !== undefined) deleted.push(spanOfRange(deletion.key, deletion.rangeEnd));
    return reads;
  });
}

function covers({ start, end }: KeySpan, inner: KeySpan): boolean {
  const endsInside = end === undefined || (inner.end !== undefined && compareBytes(inner.end, end) <= 0);
  return endsInside && compareBytes(start, inner.start) <= 0;
}

function readOf(op: RequestOp): RequestOp[] {
  const { requestPut: put, requestDeleteRange: deletion, requestTxn } = op;
  if (requestTxn !== undefined) return [RequestOp.create({ requestTxn: readsOf(requestTxn) })];
  const write = put ?? deletion;
  if (write === undefined) return [op];
  if (!write.prevKv) return [];
  const range = RangeRequest.create({ key: write.key, ...(deletion && { rangeEnd: deletion.rangeEnd }) });
  return [RequestOp.create({ requestRange: range })];
}
