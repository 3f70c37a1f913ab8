/**
 * Proposes a transaction that writes. Once it is in the log it cannot be refused, so its cost and the size of its
 * response are determined first. If it reads ranges, that takes a trial of its reads. The values that it reads are
 * loaded first, so that they delay this call alone, and not all later entries.
 */

import type { ServerCall } from '../../../../rpc/transport/index.ts';
import type { RequestKind, TxnRequest } from '../../../../rpc/wire/index.ts';
import type { Credentials } from '../../../../store/auth/index.ts';
import { RANGE_DELETE_COST, WRITE_COST, WRITTEN_BYTES_PER_COST } from '../../fairness/limits.ts';
import { identify } from '../auth/credentials.ts';
import { type ApiContext, refuse, tooLongFor } from '../context.ts';
import { propose } from '../propose.ts';
import { waitForDisk } from '../wait-for-disk.ts';
import { readInTurn } from './read-txn.ts';
import { estimateTxn, readsOf } from './txn-estimate.ts';

/** A value that is written again is also copied for the watchers, on every member. */
const KEPT_VALUE_COPIES = 2;

/**
 * Continues once the values that the transaction reads are cached. Nothing is loaded for a caller who is not allowed, whose write fails when it is
 * applied.
 */
export function whenCached(
  context: ApiContext,
  call: ServerCall,
  requestBytes: number,
  request: TxnRequest,
  next: () => void,
): void {
  const { machine, traffic } = context;
  const loadFor = (caller: Credentials | undefined): void => {
    const isAllowed = !machine.auth.enabled || machine.permissions.txn(caller, request) === undefined;
    const loading = isAllowed ? machine.loadTxn(request) : undefined;
    if (loading === undefined) return next();
    const run = (): void => whenCached(context, call, requestBytes, request, next);
    waitForDisk(context, traffic.shares.of(call, caller?.user), { call, requestBytes, run }, loading);
  };
  if (machine.auth.enabled) identify(context, call, loadFor);
  else loadFor(undefined);
}

/** `body` is the request of that `kind`, and `request` is a transaction with the same effect. */
export function proposeEstimated(
  context: ApiContext,
  call: ServerCall,
  kind: RequestKind,
  body: Uint8Array,
  request: TxnRequest,
): void {
  whenCached(context, call, body.length, request, () => proposeCached(context, call, kind, body, request));
}

function proposeCached(
  context: ApiContext,
  call: ServerCall,
  kind: RequestKind,
  body: Uint8Array,
  request: TxnRequest,
): void {
  const { items, hasIntervals, deletedRanges, valueBytes, keptBytes } = estimateTxn(
    context.machine.store,
    request,
  );
  const cost =
    (items * WRITE_COST) / 4 + deletedRanges * RANGE_DELETE_COST + keptBytes / WRITTEN_BYTES_PER_COST;
  const { txnBytesMax } = context.traffic;
  const go = (responseBytes: number, readCost: number): void =>
    propose(context, call, kind, body, 0, body.length, { cost: cost + readCost, responseBytes });
  // The sum over both branches may be too high, and the caller may lack the permission to learn it.
  if (!hasIntervals && valueBytes + keptBytes * KEPT_VALUE_COPIES <= txnBytesMax) return go(valueBytes, 0);
  identify(context, call, (caller) => {
    const isAllowed = context.machine.permissions.txn(caller, request) === undefined;
    if (!isAllowed) return go(0, 0);
    if (keptBytes * KEPT_VALUE_COPIES > txnBytesMax) return refuse(call, tooLongFor(txnBytesMax));
    const done = (responseBytes: number, readCost: number): void => {
      const { files, fileBytesMax, shares } = context.traffic;
      if (files === undefined || responseBytes <= txnBytesMax) return go(responseBytes, readCost);
      if (responseBytes > fileBytesMax) return refuse(call, tooLongFor(Math.max(txnBytesMax, fileBytesMax)));
      if (files.hasRoomFor(responseBytes)) return go(responseBytes, readCost);
      if (files.usedBytes === 0 && !files.isStalled) return refuse(call, tooLongFor(txnBytesMax));
      const run = (): void => done(responseBytes, readCost);
      files.wait(shares.of(call, caller?.user), {
        call,
        requestBytes: body.length,
        bytes: responseBytes,
        run,
      });
    };
    readInTurn(context, call, caller, readsOf(request), body.length, { write: request, done });
  });
}
