/** Kubernetes' write, where it succeeds, without the objects that a transaction is read into. All else is in `apply-txn.ts`. */
import type { Store } from '../mvcc/index.js';
import type { ByteWriter } from '../stdx/index.js';
import { beginLength, endLength, type GuardedPutView } from '../wire/index.js';
import type { LeaseTable } from './apply-kv.js';
import { writeInnerHeader } from './response.js';

/** Makes the put a revision of the store; false, with nothing changed, if its compare fails or its lease is not there. */
export function applyGuardedPut(store: Store, leases: LeaseTable, request: GuardedPutView): boolean {
  const { buf, keyStart, keyEnd, valueStart, valueEnd, lease } = request.put;
  const kv = store.find(buf, request.keyStart, request.keyEnd);
  const revision = (request.isOfCreation ? kv?.createRevision : kv?.modRevision) ?? 0;
  if (revision !== request.revision || (lease !== 0n && !leases.has(lease))) return false;
  store.begin();
  store.put(buf, keyStart, keyEnd, buf, valueStart, valueEnd, lease);
  store.end();
  return true;
}

/** Fields 2 and 3 of its TxnResponse. */
export function writeGuardedPutAnswer(out: ByteWriter, revision: number): void {
  out.boolField(2, true);
  out.byte(0x1a);
  const op = beginLength(out);
  out.byte(0x12);
  const put = beginLength(out);
  writeInnerHeader(out, revision);
  endLength(out, put);
  endLength(out, op);
}
