/** Executes operations on single keys. They are short, so nothing here can pause. */

import { ByteWriter, EMPTY_BYTES } from '../../../base/stdx/index.ts';
import {
  beginLength,
  type DeleteRangeRequest,
  endLength,
  type PutRequest,
  type RangeRequest,
  type RequestOp,
} from '../../../rpc/wire/index.ts';
import { RangeQuery, type Store } from '../../mvcc/index.ts';
import { endRange, executePut, fillQuery, type PutFields } from '../apply-kv.ts';
import { writeInnerHeader } from '../response.ts';
import type { TxnPath, TxnView } from './choose-path.ts';

const getQuery = new RangeQuery();

/**
 * Executes a path that `choosePlainPath` returned, and appends fields 2 and 3 of the TxnResponse. Returns false if they
 * would exceed `bytesMax`. All changes are made in either case.
 */
export function executePlainPath(view: TxnView, path: TxnPath, out: ByteWriter, bytesMax: number): boolean {
  out.boolField(2, path.succeeded);
  for (let i = 0; i < path.ops.length; i++) {
    out.byte(0x1a);
    const start = beginLength(out);
    executeKeyOp(view, path.ops[i]!, out);
    endLength(out, start);
    if (out.len <= bytesMax) continue;
    changeByPlainPath(view.store, { ...path, ops: path.ops.slice(i + 1) });
    return false;
  }
  return true;
}

/** Makes only the changes of such a path, on a member where no caller waits for the response. */
export function changeByPlainPath(store: Store, path: TxnPath): void {
  for (const { requestPut, requestDeleteRange } of path.ops) {
    if (requestPut !== undefined) executePut(store, putFields(requestPut), undefined);
    else if (requestDeleteRange !== undefined) deleteKey(store, requestDeleteRange, undefined);
  }
}

/** Runs an operation on a single key. Returns false if the operation may cover more keys. */
export function executeKeyOp(view: TxnView, op: RequestOp, out: ByteWriter): boolean {
  if (op.requestPut !== undefined) executeOpPut(view.store, op.requestPut, out);
  else if (op.requestRange?.rangeEnd.length === 0) executeOpGet(view, op.requestRange, out);
  else if (op.requestDeleteRange?.rangeEnd.length === 0)
    executeOpDeleteKey(view.store, op.requestDeleteRange, out);
  else return false;
  return true;
}

function executeOpDeleteKey(store: Store, request: DeleteRangeRequest, out: ByteWriter): void {
  out.byte(0x1a);
  const start = beginLength(out);
  const prev = request.prevKv ? new ByteWriter(256) : undefined;
  const deleted = deleteKey(store, request, prev);
  writeInnerHeader(out, store.writeRevision);
  out.intField(2, deleted);
  if (prev !== undefined) out.raw(prev.buf, 0, prev.len);
  endLength(out, start);
}

function deleteKey(store: Store, { key }: DeleteRangeRequest, prev: ByteWriter | undefined): number {
  const before = prev && store.find(key, 0, key.length);
  if (before !== undefined) prev!.bytesFieldAlways(3, before.buf, before.start, before.end);
  return store.deleteRange(key, 0, key.length, EMPTY_BYTES, 0, 0);
}

function executeOpPut(store: Store, request: PutRequest, out: ByteWriter): void {
  out.byte(0x12);
  const start = beginLength(out);
  const prev = request.prevKv ? new ByteWriter(256) : undefined;
  executePut(store, putFields(request), prev);
  writeInnerHeader(out, store.writeRevision);
  if (prev !== undefined) out.raw(prev.buf, 0, prev.len);
  endLength(out, start);
}

/** Executes a range on a single key. */
function executeOpGet({ store, revision }: TxnView, request: RangeRequest, out: ByteWriter): void {
  out.byte(0x0a);
  const start = beginLength(out);
  writeInnerHeader(out, revision === 0 ? store.writeRevision : revision);
  fillQuery(getQuery, request);
  if (getQuery.revision <= 0) getQuery.revision = revision;
  store.range(getQuery, out);
  endRange(getQuery, out);
  endLength(out, start);
}

export function putFields(request: PutRequest): PutFields {
  const { key, value, lease, prevKv, ignoreValue, ignoreLease } = request;
  return {
    keyBuf: key,
    keyStart: 0,
    keyEnd: key.length,
    valueBuf: value,
    valueStart: 0,
    valueEnd: value.length,
    lease,
    prevKv,
    ignoreValue,
    ignoreLease,
  };
}
