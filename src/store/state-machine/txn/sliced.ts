/** Executes any transaction, and pauses whenever the store's slice is spent. */

import { ByteWriter } from '../../../base/stdx/index.ts';
import type { DeleteRangeRequest, RangeRequest, Refusal } from '../../../rpc/wire/index.ts';
import { RangeQuery, type Store } from '../../mvcc/index.ts';
import {
  BYTES_PER_VISIT,
  executeDeleteRange,
  executePut,
  executeQuery,
  fillQuery,
  type KeyInterval,
} from '../apply-kv.ts';
import { loadOperands } from '../needed-values.ts';
import { writeInnerHeader } from '../response.ts';
import { ResponseBuilder } from '../response-builder.ts';
import { type Slices, untilLoaded } from '../slices.ts';
import type { TxnPath, TxnView } from './choose-path.ts';
import { executeKeyOp, putFields } from './single-key.ts';

/**
 * Runs a checked path, within the store's open write transaction unless it is read-only, and appends fields 2 and 3 of
 * the TxnResponse. Only a read-only path can fail, when a range's revision becomes unavailable between slices. If
 * the response grows too long, all changes are still made.
 */
export function* executeTxnPath(
  view: TxnView,
  path: TxnPath,
  response: ResponseBuilder,
): Slices<Refusal | undefined> {
  const { store } = view;
  const { out } = response;
  yield* untilLoaded(() => loadOperands(store, path.ops, view.revision, true));
  out.boolField(2, path.succeeded);
  for (let i = 0; i < path.ops.length; i++) {
    if (store.slice.isOver) yield;
    if (!response.fits()) return yield* changeByTxnPath(store, path, i);
    out.byte(0x1a);
    const mark = response.begin();
    const op = path.ops[i]!;
    const nested = path.nested[i];
    if (executeKeyOp(view, op, out)) {
      store.slice.spend(Math.floor((out.len - mark) / BYTES_PER_VISIT));
      response.end(mark);
      continue;
    }
    if (op.requestRange !== undefined) {
      const refusal = yield* executeOpRange(view, op.requestRange, response);
      if (refusal !== undefined) return refusal;
    } else if (op.requestDeleteRange !== undefined) {
      yield* executeOpDelete(store, op.requestDeleteRange, response);
    } else if (nested !== undefined) {
      yield* executeNested(view, nested, response);
    }
    response.end(mark);
  }
  return undefined;
}

/**
 * Makes the changes of a checked path within the store's open write transaction, on a member where no caller waits. It
 * skips the reads that only the response needs.
 */
export function* changeByTxnPath(store: Store, path: TxnPath, first = 0): Slices<undefined> {
  yield* untilLoaded(() => loadOperands(store, path.ops, 0, false));
  for (let i = first; i < path.ops.length; i++) {
    if (store.slice.isOver) yield;
    const { requestPut, requestDeleteRange } = path.ops[i]!;
    const nested = path.nested[i];
    if (requestPut !== undefined) executePut(store, putFields(requestPut), undefined);
    else if (requestDeleteRange !== undefined)
      yield* executeDeleteRange(store, intervalOf(requestDeleteRange), undefined);
    else if (nested !== undefined) yield* changeByTxnPath(store, nested);
  }
  return undefined;
}

function intervalOf({ key, rangeEnd }: DeleteRangeRequest): KeyInterval {
  return {
    buf: key,
    keyStart: 0,
    keyEnd: key.length,
    rangeEndBuf: rangeEnd,
    rangeEndStart: 0,
    rangeEndEnd: rangeEnd.length,
  };
}

function* executeOpRange(
  { store, revision }: TxnView,
  request: RangeRequest,
  response: ResponseBuilder,
): Slices<Refusal | undefined> {
  response.out.byte(0x0a);
  const mark = response.begin();
  writeInnerHeader(response.out, revision === 0 ? store.writeRevision : revision);
  const query = new RangeQuery();
  fillQuery(query, request);
  if (query.revision <= 0) query.revision = revision;
  const refusal = yield* executeQuery(store, query, response);
  response.end(mark);
  return refusal;
}

function* executeOpDelete(
  store: Store,
  request: DeleteRangeRequest,
  response: ResponseBuilder,
): Slices<void> {
  const { out } = response;
  out.byte(0x1a);
  const mark = response.begin();
  const prev = request.prevKv
    ? new ResponseBuilder(new ByteWriter(256), response.bytesMax - response.heldBytes)
    : undefined;
  if (prev !== undefined) prev.file = response.file;
  const deleted = yield* executeDeleteRange(store, intervalOf(request), prev);
  writeInnerHeader(out, store.writeRevision);
  out.intField(2, deleted);
  if (prev !== undefined) response.append(prev);
  response.end(mark);
}

function* executeNested(view: TxnView, nested: TxnPath, response: ResponseBuilder): Slices<void> {
  const { out } = response;
  out.byte(0x22);
  const mark = response.begin();
  // etcd leaves the header of a nested response empty.
  out.byte(0x0a);
  out.byte(0);
  yield* executeTxnPath(view, nested, response);
  response.end(mark);
}
