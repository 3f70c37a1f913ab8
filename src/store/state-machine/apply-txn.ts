/**
 * Transactions (etcd's `Txn`): compares choose a branch, checks look at the chosen branch, then its operations run in
 * order under one main revision.
 *
 * The compares of nested transactions are decided up front, against the state before the whole transaction: writes of
 * the same transaction are invisible to them. The checks see that state too. Ranges see the writes before them.
 *
 * A transaction takes one of three paths, which tests compare with one another:
 *
 * 1. `apply-guarded-put.ts` handles Kubernetes' write (one compare, one put) without decoding it into objects.
 * 2. `txn/single-key.ts` handles transactions on single keys without nesting, in one go.
 * 3. `txn/sliced.ts` handles all others, and pauses between slices and for the disk.
 */

import { assert, type ByteWriter } from '../../base/stdx/index.ts';
import { Reason, type Refusal, type TxnRequest } from '../../rpc/wire/index.ts';
import type { ApplyContext } from './apply-context.ts';
import type { LeaseTable } from './apply-kv.ts';
import { loadOperands } from './needed-values.ts';
import type { ResponseBuilder } from './response-builder.ts';
import type { Slices } from './slices.ts';
import { checkRanges, checkTxnPath } from './txn/check-path.ts';
import { chooseCachedPath, chooseTxnPath, type TxnView } from './txn/choose-path.ts';
import { changeByPlainPath, executePlainPath } from './txn/single-key.ts';
import { changeByTxnPath, executeTxnPath } from './txn/sliced.ts';

/** With `outlives`, the keys are changed even if an outermost range fails. The caller then gets a timeout. */
export function applyTxn(
  context: ApplyContext,
  request: TxnRequest,
  outlives: boolean,
  out: ByteWriter | undefined,
): Refusal | undefined {
  const { store, lessor, newest } = context;
  const path = chooseCachedPath(newest, request);
  const isPlain =
    path !== undefined && !outlives && loadOperands(store, path.ops, 0, out !== undefined) === undefined;
  if (!isPlain) return context.run(applySliced(context, request, outlives, out), out);
  const refusal = checkTxnPath(store, lessor, path);
  if (refusal !== undefined) return refusal;
  const body = context.emptyScratch();
  store.begin();
  if (out === undefined) changeByPlainPath(store, path);
  const fits = out === undefined || executePlainPath(newest, path, body, context.body.bytesMax);
  store.end();
  if (out === undefined) return undefined;
  if (!fits) return context.responseDropped;
  context.writeHeader(out);
  out.raw(body.buf, 0, body.len);
  // A large buffer is dropped before the response is copied once more.
  context.emptyScratch();
  return undefined;
}

function* applySliced(
  context: ApplyContext,
  request: TxnRequest,
  outlives: boolean,
  out: ByteWriter | undefined,
): Slices<Refusal | undefined> {
  const { store, lessor, newest } = context;
  const path = yield* chooseTxnPath(newest, request);
  const refusal = checkTxnPath(store, lessor, path, outlives);
  if (refusal !== undefined) return refusal;
  const lostResponse = outlives ? checkRanges(store, path) : undefined;
  store.begin();
  if (out === undefined || lostResponse !== undefined) {
    yield* changeByTxnPath(store, path);
    store.end();
    // The keys were changed, and any other error would imply that they were not.
    return lostResponse && Reason.TIMEOUT;
  }
  const lost = yield* executeTxnPath(newest, path, context.body);
  assert(lost === undefined, 'the ranges of a transaction were checked');
  yield* context.endChanges();
  context.writeHeader(out);
  return undefined;
}

/**
 * Serves a read-only transaction from one revision, whatever changes between slices. `writeHeader` begins the response.
 */
export function* readByTxn(
  view: TxnView,
  leases: LeaseTable,
  request: TxnRequest,
  response: ResponseBuilder,
  writeHeader: (out: ByteWriter) => void,
): Slices<Refusal | undefined> {
  const path = chooseCachedPath(view, request) ?? (yield* chooseTxnPath(view, request));
  const refusal = checkTxnPath(view.store, leases, path);
  if (refusal !== undefined) return refusal;
  writeHeader(response.out);
  return yield* executeTxnPath(view, path, response);
}

/** True if both branches contain only ranges. A nested transaction counts as a write. */
export function isReadOnlyTxn(request: TxnRequest): boolean {
  return (
    request.success.every((op) => op.requestRange !== undefined) &&
    request.failure.every((op) => op.requestRange !== undefined)
  );
}

/** True if every range is serializable, which includes a transaction without operations. */
export function isSerializableTxn(request: TxnRequest): boolean {
  return (
    request.success.every((op) => op.requestRange?.serializable === true) &&
    request.failure.every((op) => op.requestRange?.serializable === true)
  );
}
