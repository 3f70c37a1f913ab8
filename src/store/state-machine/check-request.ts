/**
 * Checks that depend only on the request. As in etcd, they run on the member that receives the request, before
 * authentication and replication.
 */

import { compareBytes, decodeLatin1 } from '../../base/stdx/index.ts';
import type {
  Compare,
  DeleteRangeRequest,
  PutRequest,
  RangeRequest,
  RequestOp,
  TxnRequest,
} from '../../rpc/wire/index.ts';
import { Reason, type Refusal, SortTarget } from '../../rpc/wire/index.ts';

const SORT_ORDER_LAST = 2;
const SORT_TARGET_LAST = 4;

export function checkRange(request: RangeRequest): Refusal | undefined {
  if (request.key.length === 0) return Reason.EMPTY_KEY;
  return checkSortTarget(request.sortTarget);
}

/** An unknown target would crash an etcd member. */
export function checkSortTarget(sortTarget: number): Refusal | undefined {
  return sortTarget < 0 || sortTarget > SORT_TARGET_LAST ? Reason.INVALID_SORT : undefined;
}

/** As in etcd 3.5, an unknown order leaves the keys unsorted. */
export function sortTargetOf(sortOrder: number, sortTarget: number): number {
  return sortOrder < 0 || sortOrder > SORT_ORDER_LAST ? SortTarget.KEY : sortTarget;
}

export function checkPut(request: PutRequest): Refusal | undefined {
  if (request.key.length === 0) return Reason.EMPTY_KEY;
  if (request.ignoreValue && request.value.length !== 0) return Reason.VALUE_PROVIDED;
  if (request.ignoreLease && request.lease !== 0n) return Reason.LEASE_PROVIDED;
  return undefined;
}

export function checkDeleteRange(request: DeleteRangeRequest): Refusal | undefined {
  return request.key.length === 0 ? Reason.EMPTY_KEY : undefined;
}

/**
 * Checks a transaction statically: first the sizes and fields of the whole tree, then for keys that are changed twice.
 */
export function checkTxn(request: TxnRequest, opsMax: number): Refusal | undefined {
  const refusal = checkTxnFields(request, opsMax);
  if (refusal !== undefined) return refusal;
  return repeatsKey(request.success) || repeatsKey(request.failure) ? Reason.DUPLICATE_KEY : undefined;
}

function repeatsKey(ops: readonly RequestOp[]): boolean {
  // Most branches have a single operation, which cannot change a key twice.
  if (ops.length === 0 || (ops.length === 1 && ops[0]!.requestTxn === undefined)) return false;
  return changesOf(ops) === undefined;
}

function checkTxnFields(request: TxnRequest, opsMax: number): Refusal | undefined {
  const ops = Math.max(request.compare.length, request.success.length, request.failure.length);
  if (ops > opsMax) return Reason.TOO_MANY_OPS;
  if (request.compare.some((compare: Compare) => compare.key.length === 0)) return Reason.EMPTY_KEY;
  return checkOps(request.success, opsMax - ops) ?? checkOps(request.failure, opsMax - ops);
}

function checkOps(ops: readonly RequestOp[], opsLeft: number): Refusal | undefined {
  for (let i = 0; i < ops.length; i++) {
    const refusal = checkOp(ops[i]!, opsLeft);
    if (refusal !== undefined) return refusal;
  }
  return undefined;
}

function checkOp(op: RequestOp, opsLeft: number): Refusal | undefined {
  if (op.requestRange !== undefined) return checkRange(op.requestRange);
  if (op.requestPut !== undefined) return checkPut(op.requestPut);
  if (op.requestDeleteRange !== undefined) return checkDeleteRange(op.requestDeleteRange);
  if (op.requestTxn !== undefined) return checkTxnFields(op.requestTxn, opsLeft);
  // etcd returns this error for an empty operation.
  return Reason.KEY_NOT_FOUND;
}

interface Interval {
  readonly key: Uint8Array;
  /** Undefined for a single key. */
  readonly end: Uint8Array | undefined;
}

interface Changes {
  readonly puts: Map<string, Uint8Array>;
  readonly deletes: Interval[];
}

function covers(deletes: readonly Interval[], key: Uint8Array): boolean {
  return deletes.some((interval) =>
    interval.end === undefined
      ? compareBytes(interval.key, key) === 0
      : compareBytes(interval.key, key) <= 0 && compareBytes(key, interval.end) < 0,
  );
}

/**
 * Returns the keys that a list of operations puts and deletes, or undefined if a key is changed twice.
 *
 * The steps follow etcd's order, which is observable. Deletions in a nested transaction conflict only with later
 * operations. The two branches of a nested transaction may put the same key. An open-ended deletion (range end 0x00) is
 * read literally, as an empty interval.
 */
function changesOf(ops: readonly RequestOp[]): Changes | undefined {
  const puts = new Map<string, Uint8Array>();
  const deletes: Interval[] = [];
  for (const { requestDeleteRange: request } of ops) {
    if (request === undefined) continue;
    deletes.push({ key: request.key, end: request.rangeEnd.length === 0 ? undefined : request.rangeEnd });
  }
  for (const { requestTxn: request } of ops) {
    if (request === undefined) continue;
    const onSuccess = changesOf(request.success);
    const onFailure = onSuccess === undefined ? undefined : changesOf(request.failure);
    if (onSuccess === undefined || onFailure === undefined) return undefined;
    for (const [name, key] of onSuccess.puts) {
      if (puts.has(name) || covers(deletes, key)) return undefined;
    }
    for (const [name, key] of onFailure.puts) {
      if (puts.has(name) || covers(deletes, key)) return undefined;
    }
    for (const branch of [onSuccess, onFailure]) {
      for (const [name, key] of branch.puts) puts.set(name, key);
      deletes.push(...branch.deletes);
    }
  }
  for (const { requestPut: request } of ops) {
    if (request === undefined) continue;
    const name = decodeLatin1(request.key);
    if (puts.has(name) || covers(deletes, request.key)) return undefined;
    puts.set(name, request.key);
  }
  return { puts, deletes };
}
