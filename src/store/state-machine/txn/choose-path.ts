/** Evaluates the compares of a transaction, which choose its branches. */

import { attempt, compareSlices, EMPTY_BYTES, type Loading } from '../../../base/stdx/index.ts';
import {
  type Compare,
  CompareResult,
  CompareTarget,
  type RequestOp,
  type TxnRequest,
} from '../../../rpc/wire/index.ts';
import { type KeyValueCursor, Loads, type Store } from '../../mvcc/index.ts';
import { loadCompared, loadOperands } from '../needed-values.ts';
import { type Slices, untilLoaded } from '../slices.ts';

/** Which branch each transaction of the tree takes: the outcome of its compares and of those nested on that branch. */
export interface TxnPath {
  readonly succeeded: boolean;
  readonly ops: readonly RequestOp[];
  /** Indexed like `ops`, and undefined where the operation is not a transaction. */
  readonly nested: readonly (TxnPath | undefined)[];
}

const NO_PATHS: readonly undefined[] = [];

/** The keys compared between two checks of the slice budget. */
const COMPARES_AT_ONCE = 1024;

/** A transaction's view: the newest state with its own changes, or one revision if it changes nothing. */
export interface TxnView {
  readonly store: Store;
  /** 0 selects the newest revision. */
  readonly revision: number;
}

/** The fast path of {@link chooseTxnPath} for single keys without nesting. Returns undefined for other transactions. */
export function choosePlainPath(view: TxnView, request: TxnRequest): TxnPath | undefined {
  let succeeded = true;
  for (const compare of request.compare) {
    if (compare.rangeEnd.length > 0) return undefined;
    if (succeeded) succeeded = holdsForKey(view, compare);
  }
  const ops = succeeded ? request.success : request.failure;
  for (const { requestTxn, requestRange, requestDeleteRange } of ops) {
    const isInterval = ((requestRange ?? requestDeleteRange)?.rangeEnd.length ?? 0) > 0;
    if (requestTxn !== undefined || isInterval) return undefined;
  }
  return { succeeded, ops, nested: NO_PATHS };
}

/** Like {@link choosePlainPath}, but also returns undefined if a compare needs a load. */
export function chooseCachedPath(view: TxnView, request: TxnRequest): TxnPath | undefined {
  const isCached = loadCompared(view.store, request.compare, view.revision) === undefined;
  return isCached ? choosePlainPath(view, request) : undefined;
}

/** Starts to load the single keys that the transaction will read if this member applies it soon, and responds. */
export function loadTxn(view: TxnView, request: TxnRequest, loads = new Loads(true)): Loading {
  const { compare, success, failure } = request;
  loadCompared(view.store, compare, view.revision, loads);
  if (loads.loading !== undefined || compare.some(({ rangeEnd }) => rangeEnd.length > 0))
    return loads.loading;
  const ops = compare.every((each) => holdsForKey(view, each)) ? success : failure;
  for (const { requestTxn } of ops) if (requestTxn !== undefined) loadTxn(view, requestTxn, loads);
  return loadOperands(view.store, ops, view.revision, true, loads);
}

/** Evaluates all compares on the path that the transaction takes. */
export function* chooseTxnPath(view: TxnView, request: TxnRequest): Slices<TxnPath> {
  yield* untilLoaded(() => loadCompared(view.store, request.compare, view.revision));
  let succeeded = true;
  for (let i = 0; i < request.compare.length && succeeded; i++) {
    const compare = request.compare[i]!;
    succeeded =
      compare.rangeEnd.length === 0 ? holdsForKey(view, compare) : yield* holdsForRange(view, compare);
  }
  const ops = succeeded ? request.success : request.failure;
  if (ops.every((op) => op.requestTxn === undefined)) return { succeeded, ops, nested: NO_PATHS };
  const nested: (TxnPath | undefined)[] = [];
  for (const { requestTxn } of ops)
    nested.push(requestTxn === undefined ? undefined : yield* chooseTxnPath(view, requestTxn));
  return { succeeded, ops, nested };
}

function holdsForKey({ store, revision }: TxnView, compare: Compare): boolean {
  const kv = store.find(compare.key, 0, compare.key.length, revision);
  return kv === undefined ? holdsForAbsent(compare) : holdsFor(compare, kv);
}

function* holdsForRange({ store, revision }: TxnView, compare: Compare): Slices<boolean> {
  let found = false;
  let all = true;
  const visit = (kv: KeyValueCursor): boolean => {
    found = true;
    all = holdsFor(compare, kv);
    return all;
  };
  let from: Uint8Array | undefined = compare.key;
  // Repeating the compares of a leaf changes nothing, but should not take long.
  const visitsMax = compare.target === CompareTarget.VALUE ? 1 : COMPARES_AT_ONCE;
  const visitNext = (): void => {
    from = store.visitRange(from!, compare.rangeEnd, revision, visitsMax, visit);
  };
  while (from !== undefined) {
    if (store.slice.isOver) yield;
    if (!(yield* untilLoaded(() => attempt(visitNext)))) visitNext();
  }
  return found ? all : holdsForAbsent(compare);
}

/** For a missing key all numbers are 0, and a value comparison never holds, not even "not equal". */
function holdsForAbsent(compare: Compare): boolean {
  if (compare.target === CompareTarget.VALUE) return false;
  return decide(compare.result, order(compare, 0, 0, 0, 0n));
}

function holdsFor(compare: Compare, kv: KeyValueCursor): boolean {
  if (compare.target === CompareTarget.VALUE) {
    const given = compare.value ?? EMPTY_BYTES;
    return decide(compare.result, compareSlices(kv.buf, kv.valueStart, kv.valueEnd, given, 0, given.length));
  }
  return decide(compare.result, order(compare, kv.version, kv.createRevision, kv.modRevision, kv.lease));
}

/** Returns the sign of the stored minus the given value. A union member that does not match the target reads as 0. */
function order(compare: Compare, version: number, create: number, mod: number, lease: bigint): number {
  switch (compare.target) {
    case CompareTarget.VERSION:
      return version - (compare.version ?? 0);
    case CompareTarget.CREATE:
      return create - (compare.createRevision ?? 0);
    case CompareTarget.MOD:
      return mod - (compare.modRevision ?? 0);
    case CompareTarget.LEASE: {
      const given = compare.lease ?? 0n;
      return lease < given ? -1 : lease > given ? 1 : 0;
    }
    default:
      // An unknown target compares as equal in etcd.
      return 0;
  }
}

function decide(result: number, sign: number): boolean {
  switch (result) {
    case CompareResult.EQUAL:
      return sign === 0;
    case CompareResult.NOT_EQUAL:
      return sign !== 0;
    case CompareResult.GREATER:
      return sign > 0;
    case CompareResult.LESS:
      return sign < 0;
    default:
      // An unknown result holds in etcd.
      return true;
  }
}
