/**
 * etcdserverpb.KV. Reads are served from the local state, and changes go through the log as the bytes that the client
 * sent. As in etcd, static checks come first.
 */

import type { MethodHandler, ServerCall } from '../../../../rpc/transport/index.ts';
import {
  CompactionRequest,
  DeleteRangeRequest,
  DeleteRangeRequestView,
  decodeTxnRequestWithin,
  GuardedPutView,
  PutRequest,
  PutRequestView,
  Reason,
  RequestKind,
  RequestOp,
  type TxnRequest,
} from '../../../../rpc/wire/index.ts';
import {
  authReason,
  checkTxn,
  costOfPut,
  costOfTxn,
  holdsGuard,
  isReadOnlyTxn,
} from '../../../../store/state-machine/index.ts';
import type { Waiter } from '../../../server/index.ts';
import { type ApiContext, admit, type ReadContext, refuse, refuseMalformed } from '../context.ts';
import { propose } from '../propose.ts';
import { whenReadable } from '../when-readable.ts';
import { RangeMethod } from './range.ts';
import { rangeStreamService } from './range-stream.ts';
import { readTxn } from './read-txn.ts';
import { withinQuota } from './within-quota.ts';
import { proposeEstimated, whenCached } from './write-txn.ts';

const putView = new PutRequestView();
const guardedPutView = new GuardedPutView();
const deleteView = new DeleteRangeRequestView();

function costOfView({ keyStart, keyEnd, valueStart, valueEnd }: PutRequestView): number {
  return costOfPut(keyEnd - keyStart, valueEnd - valueStart);
}

function txnOf(op: Partial<RequestOp>): TxnRequest {
  return { compare: [], success: [RequestOp.create(op)], failure: [] };
}

function put(context: ApiContext, call: ServerCall, buf: Uint8Array, start: number, end: number): void {
  putView.decode(buf, start, end);
  if (!admit(context, call)) return;
  if (!withinQuota(context, call, costOfView(putView))) return;
  if (putView.keyEnd === putView.keyStart) return refuse(call, Reason.EMPTY_KEY);
  if (putView.ignoreValue && putView.valueEnd !== putView.valueStart)
    return refuse(call, Reason.VALUE_PROVIDED);
  if (putView.ignoreLease && putView.lease !== 0n) return refuse(call, Reason.LEASE_PROVIDED);
  if (!putView.prevKv && !putView.ignoreValue)
    return propose(context, call, RequestKind.PUT, buf, start, end);
  const body = buf.subarray(start, end);
  proposeEstimated(context, call, RequestKind.PUT, body, txnOf({ requestPut: PutRequest.decode(body) }));
}

function deleteRange(
  context: ApiContext,
  call: ServerCall,
  buf: Uint8Array,
  start: number,
  end: number,
): void {
  deleteView.decode(buf, start, end);
  if (!admit(context, call)) return;
  if (deleteView.keyEnd === deleteView.keyStart) return refuse(call, Reason.EMPTY_KEY);
  if (!deleteView.prevKv && deleteView.rangeEndEnd === deleteView.rangeEndStart)
    return propose(context, call, RequestKind.DELETE_RANGE, buf, start, end);
  const body = buf.subarray(start, end);
  proposeEstimated(
    context,
    call,
    RequestKind.DELETE_RANGE,
    body,
    txnOf({ requestDeleteRange: DeleteRangeRequest.decode(body) }),
  );
}

/** Returns undefined if the transaction has so many compares and operations that they would not fit into memory. */
export function decodeTxn(
  { traffic }: ReadContext,
  buf: Uint8Array,
  start: number,
  end: number,
): TxnRequest | undefined {
  return decodeTxnRequestWithin(buf, start, end, traffic.txnItemsMax);
}

/** True if the compare would fail now, so that the response would have a value, which may have to be loaded. */
function readsValue({ machine: { store } }: ApiContext, view: GuardedPutView, end: number): boolean {
  return view.readStart < end && !holdsGuard(store, view);
}

function txn(context: ApiContext, call: ServerCall, buf: Uint8Array, start: number, end: number): void {
  const guarded = guardedPutView;
  if (
    context.options.maxTxnOps > 0 &&
    guarded.decode(buf, start, end) &&
    !readsValue(context, guarded, end)
  ) {
    // A transaction of this shape passes all static checks.
    if (!admit(context, call) || !withinQuota(context, call, costOfView(guarded.put))) return;
    const responseBytes =
      guarded.readStart === end ? 0 : context.machine.store.lengthOf(buf, guarded.readStart, end);
    return propose(context, call, RequestKind.TXN, buf, start, end, { cost: 0, responseBytes });
  }
  const request = decodeTxn(context, buf, start, end);
  if (request === undefined) return refuse(call, Reason.TOO_MANY_OPS);
  if (!admit(context, call) || !withinQuota(context, call, costOfTxn(request))) return;
  const refusal = checkTxn(request, context.options.maxTxnOps);
  if (refusal !== undefined) return refuse(call, refusal);
  if (isReadOnlyTxn(request)) return readTxn(context, call, request, end - start);
  const body = buf.subarray(start, end);
  if (context.machine.outlivesRanges(request)) proposeWithRanges(context, call, request, body);
  else proposeEstimated(context, call, RequestKind.TXN, body, request);
}

/** Checks the ranges before proposing, because the other members would change the keys even if a range fails here. */
function proposeWithRanges(
  context: ApiContext,
  call: ServerCall,
  request: TxnRequest,
  body: Uint8Array,
): void {
  const { machine } = context;
  whenReadable(context, call, false, (caller) =>
    whenCached(context, call, body.length, request, () => {
      // Permissions are checked first, because the other error reveals the outcome of the compares.
      const refusal = authReason(machine.permissions.txn(caller, request)) ?? machine.checkTxn(request);
      if (refusal !== undefined) refuse(call, refusal);
      else proposeEstimated(context, call, RequestKind.TXN, body, request);
    }),
  );
}

function compact(context: ApiContext, call: ServerCall, buf: Uint8Array, start: number, end: number): void {
  const request = CompactionRequest.decode(buf, start, end);
  if (!admit(context, call)) return;
  if (!request.physical) return propose(context, call, RequestKind.COMPACTION, buf, start, end);
  const waiter: Waiter = {
    call,
    enter: (phase, detail) => call.enter?.(phase, detail),
    reply(message, from, to) {
      call.enter?.('backend');
      const response = message.slice(from, to);
      context.member.maintenance.whenCompacted(request.revision, (refusal) => {
        if (refusal !== undefined) refuse(call, refusal);
        else call.reply(response, 0, response.length);
      });
    },
    finish: (code, message) => call.finish(code, message),
    get finished() {
      return call.finished;
    },
  };
  propose(context, call, RequestKind.COMPACTION, buf, start, end, { cost: 0, responseBytes: 0, waiter });
}

type Method = (context: ApiContext, call: ServerCall, buf: Uint8Array, start: number, end: number) => void;

function unary(context: ApiContext, method: Method): MethodHandler {
  return {
    kind: 'unary',
    handle(call, buf, start, end) {
      try {
        method(context, call, buf, start, end);
      } catch (error) {
        refuseMalformed(call, error);
      }
    },
  };
}

export function kvService(context: ApiContext): [string, MethodHandler][] {
  const range = new RangeMethod(context);
  return [
    [
      '/etcdserverpb.KV/Range',
      unary(context, (_, call, buf, start, end) => range.handle(call, buf, start, end)),
    ],
    ['/etcdserverpb.KV/Put', unary(context, put)],
    ['/etcdserverpb.KV/DeleteRange', unary(context, deleteRange)],
    ['/etcdserverpb.KV/Txn', unary(context, txn)],
    ['/etcdserverpb.KV/Compact', unary(context, compact)],
    ...rangeStreamService(context),
  ];
}
