/**
 * etcd looks a range's permission up in an interval tree. If the range ends before its key, the search skips the subtree below
 * any grant that lies between the two. The verdict then depends on the shape of the tree, so members could differ.
 */
import { compareBytes, Status, spanOfRange } from '../../base/stdx/index.ts';
import type { Refusal, TxnRequest } from '../../rpc/wire/index.ts';
import type { AuthStore } from '../auth/index.ts';

export const BACKWARD_RANGE: Refusal = {
  code: Status.INVALID_ARGUMENT,
  message: 'etcdserver: range end is before the key in txn request; correct or remove that range',
};

interface KeyRange {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
}

/** True if etcd might deny the user a range of the transaction, although its key is granted. */
export function hasDoubtfulRange(auth: AuthStore, user: string, txn: TxnRequest): boolean {
  const isDoubtful = (range: KeyRange | undefined): boolean => {
    if (range === undefined || range.rangeEnd.length === 0) return false;
    const { start, end } = spanOfRange(range.key, range.rangeEnd);
    return end !== undefined && compareBytes(end, start) < 0 && hasGrantBetween(auth, user, end, start);
  };
  const isDoubtfulOp = (op: TxnRequest['success'][number]): boolean =>
    op.requestTxn === undefined
      ? isDoubtful(op.requestRange ?? op.requestDeleteRange)
      : hasDoubtfulRange(auth, user, op.requestTxn);
  return txn.compare.some(isDoubtful) || txn.success.some(isDoubtfulOp) || txn.failure.some(isDoubtfulOp);
}

function hasGrantBetween(auth: AuthStore, user: string, low: Uint8Array, high: Uint8Array): boolean {
  if (auth.isRoot(user)) return false;
  const grants = (auth.user(user)?.roles ?? []).flatMap((role) => auth.role(role)?.permissions ?? []);
  return grants.some(({ key, rangeEnd }) => {
    const { start, end } = spanOfRange(key, rangeEnd);
    return compareBytes(low, start) <= 0 && end !== undefined && compareBytes(end, high) <= 0;
  });
}
