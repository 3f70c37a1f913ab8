/** v3lockpb.Lock: mutual exclusion among clients, for as long as their leases live. */

import { copyOf } from '../../../../base/stdx/index.ts';
import { type MethodHandler, type ServerCall, Status } from '../../../../rpc/transport/index.ts';
import type { Refusal } from '../../../../rpc/wire/index.ts';
import {
  Compare,
  CompareResult,
  CompareTarget,
  LockRequest,
  LockResponse,
  Reason,
  type TxnResponse,
  UnlockRequest,
  UnlockResponse,
} from '../../../../rpc/wire/index.ts';
import type { WatchableStore } from '../../../../store/mvcc/index.ts';
import type { ApiContext } from '../context.ts';
import { always, CallerKv, deleteOp } from '../kv/caller-kv.ts';
import { replyWith, unaryMethod } from '../unary.ts';
import { Candidacy, withLease } from './candidacy.ts';
import { keysOf } from './queue-keys.ts';

const SESSION_EXPIRED: Refusal = { code: Status.UNKNOWN, message: 'mutex: session is expired' };

function lock(context: ApiContext, store: WatchableStore, call: ServerCall, request: LockRequest): void {
  const kv = new CallerKv(context, call);
  const keys = keysOf(request.name);
  const isLeaseNew = request.lease === 0n;
  withLease(kv, request.lease, (lease) => {
    const candidacy = new Candidacy(kv, store, { keys, lease, isLeaseNew });
    const locked = ({ header }: TxnResponse): void =>
      replyWith(context, call, LockResponse, { header, key: candidacy.key });
    candidacy.enter((isFirst, entered) => {
      if (isFirst) return locked(entered);
      kv.onRefused = (refusal) => {
        candidacy.leave();
        kv.fail(refusal);
      };
      candidacy.awaitTurn((isThere, response) => {
        if (isThere) locked(response);
        else kv.fail(SESSION_EXPIRED);
      });
    });
  });
}

/**
 * Deletes the key only if it existed while the caller waited. A proposal that is delayed past the caller's retry would otherwise
 * release the lock that the same lease has taken since.
 */
function unlock(kv: CallerKv, key: Uint8Array): void {
  const { context, call } = kv;
  const createRevision = context.machine.store.revision + 1;
  const isKnown = Compare.create({
    key,
    createRevision,
    target: CompareTarget.CREATE,
    result: CompareResult.LESS,
  });
  const deletion = always(deleteOp(key));
  const done = ({ succeeded, header }: TxnResponse): void => {
    if (succeeded) replyWith(context, call, UnlockResponse, { header });
    else if (!call.finished) unlock(kv, key);
  };
  kv.txn({ ...deletion, compare: [isKnown] }, done, (refusal) => {
    // A user who may only write cannot compare, and cannot lock either.
    if (refusal === Reason.PERMISSION_DENIED) kv.txn(deletion, done);
    else kv.fail(refusal);
  });
}

/** `store` has the events of what `context` applies. */
export function lockService(context: ApiContext, store: WatchableStore): [string, MethodHandler][] {
  return [
    [
      '/v3lockpb.Lock/Lock',
      unaryMethod(context, LockRequest, (call, request) => lock(context, store, call, request)),
    ],
    [
      '/v3lockpb.Lock/Unlock',
      unaryMethod(context, UnlockRequest, (call, { key }) =>
        unlock(new CallerKv(context, call), copyOf(key)),
      ),
    ],
  ];
}
