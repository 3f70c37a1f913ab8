/**
 * etcdserverpb.KV. Reads are served from the local state, and changes go through the log as the bytes that the client
 * sent. As in etcd, static checks come first.
 */
import type { Waiter } from '../../../server/index.js';
import {
  authReason,
  checkTxn,
  costOfPut,
  costOfTxn,
  isReadOnlyTxn,
  isSerializableTxn,
} from '../../../state-machine/index.js';
import type { MethodHandler, ServerCall } from '../../../transport/index.js';
import {
  CompactionRequest,
  DeleteRangeRequestView,
  decodeTxnRequest,
  GuardedPutView,
  PutRequestView,
  Reason,
  RequestKind,
  type TxnRequest,
} from '../../../wire/index.js';
import { type ApiContext, admit, type ReadContext, refuse, refuseMalformed } from '../context.js';
import { propose } from '../propose.js';
import { whenReadable } from '../when-readable.js';
import { RangeMethod } from './range.js';
import { rangeStreamService } from './range-stream.js';
import { ReadQueue } from './read-queue.js';
import { answerReadTxn } from './read-txn.js';
import { withinQuota } from './within-quota.js';

const putView = new PutRequestView();
const guardedPutView = new GuardedPutView();
const deleteView = new DeleteRangeRequestView();

function costOfView({ keyStart, keyEnd, valueStart, valueEnd }: PutRequestView): number {
  return costOfPut(keyEnd - keyStart, valueEnd - valueStart);
}

function put(context: ApiContext, call: ServerCall, buf: Uint8Array, start: number, end: number): void {
  putView.decode(buf, start, end);
  if (!admit(context, call)) return;
  if (!withinQuota(context, call, costOfView(putView))) return;
  if (putView.keyEnd === putView.keyStart) return refuse(call, Reason.EMPTY_KEY);
  if (putView.ignoreValue && putView.valueEnd !== putView.valueStart)
    return refuse(call, Reason.VALUE_PROVIDED);
  if (putView.ignoreLease && putView.lease !== 0n) return refuse(call, Reason.LEASE_PROVIDED);
  propose(context, call, RequestKind.PUT, buf, start, end);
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
  propose(context, call, RequestKind.DELETE_RANGE, buf, start, end);
}

function txn(
  context: ApiContext,
  queue: ReadQueue,
  call: ServerCall,
  buf: Uint8Array,
  start: number,
  end: number,
): void {
  if (context.options.maxTxnOps > 0 && guardedPutView.decode(buf, start, end)) {
    // A transaction of this shape passes all static checks.
    if (!admit(context, call) || !withinQuota(context, call, costOfView(guardedPutView.put))) return;
    return propose(context, call, RequestKind.TXN, buf, start, end);
  }
  const request = decodeTxnRequest(buf, start, end);
  if (!admit(context, call) || !withinQuota(context, call, costOfTxn(request))) return;
  const refusal = checkTxn(request, context.options.maxTxnOps);
  if (refusal !== undefined) return refuse(call, refusal);
  if (isReadOnlyTxn(request)) return readTxn(context, queue, call, request);
  if (context.machine.outlivesRanges(request))
    return proposeWithRanges(context, call, request, buf.slice(start, end));
  propose(context, call, RequestKind.TXN, buf, start, end);
}

export function readTxn(context: ReadContext, queue: ReadQueue, call: ServerCall, request: TxnRequest): void {
  whenReadable(context, call, isSerializableTxn(request), (caller) => {
    const { permissions } = context.machine;
    const authRefusal = permissions.txn(caller, request) ?? permissions.upToDate(caller);
    if (authRefusal !== undefined) refuse(call, authReason(authRefusal));
    else if (!queue.isTurnOver) answerReadTxn(context, queue, call, request);
    else queue.postpone(() => answerReadTxn(context, queue, call, request));
  });
}

/** Checks the ranges before proposing, because the other members would change the keys even if a range fails here. */
function proposeWithRanges(
  context: ApiContext,
  call: ServerCall,
  request: TxnRequest,
  body: Uint8Array,
): void {
  whenReadable(context, call, false, (caller) => {
    const { machine } = context;
    // Permissions are checked first, because the other error reveals the outcome of the compares.
    const refusal = authReason(machine.permissions.txn(caller, request)) ?? machine.checkTxn(request);
    if (refusal !== undefined) refuse(call, refusal);
    else propose(context, call, RequestKind.TXN, body, 0, body.length);
  });
}

function compact(context: ApiContext, call: ServerCall, buf: Uint8Array, start: number, end: number): void {
  const request = CompactionRequest.decode(buf, start, end);
  if (!admit(context, call)) return;
  if (!request.physical) return propose(context, call, RequestKind.COMPACTION, buf, start, end);
  const waiter: Waiter = {
    reply(message, from, to) {
      const answer = message.slice(from, to);
      context.member.maintenance.whenCompacted(request.revision, (refusal) => {
        if (refusal !== undefined) refuse(call, refusal);
        else call.reply(answer, 0, answer.length);
      });
    },
    finish: (code, message) => call.finish(code, message),
  };
  propose(context, call, RequestKind.COMPACTION, buf, start, end, waiter);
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
  const queue = new ReadQueue(context.member.clock);
  const range = new RangeMethod(context, queue);
  return [
    ['/etcdserverpb.KV/Range', unary(context, (_, ...request) => range.handle(...request))],
    ['/etcdserverpb.KV/Put', unary(context, put)],
    ['/etcdserverpb.KV/DeleteRange', unary(context, deleteRange)],
    ['/etcdserverpb.KV/Txn', unary(context, (_, ...request) => txn(context, queue, ...request))],
    ['/etcdserverpb.KV/Compact', unary(context, compact)],
    ...rangeStreamService(context),
  ];
}
