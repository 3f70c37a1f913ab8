/**
 * The fast path for a successful Kubernetes write, which avoids decoding the transaction. See `apply-txn.ts` for the
 * rest.
 */

import type { ByteWriter } from '../../base/stdx/index.ts';
import { beginLength, endLength, GuardedPutView, type ReplicatedRequestView } from '../../rpc/wire/index.ts';
import type { Store } from '../mvcc/index.ts';
import type { LeaseTable } from './apply-kv.ts';
import { type HeaderWriter, writeInnerHeader } from './response.ts';

/** True if the compare holds now. */
export function holdsGuard(store: Store, view: GuardedPutView): boolean {
  const kv = store.find(view.put.buf, view.keyStart, view.keyEnd);
  return ((view.isOfCreation ? kv?.createRevision : kv?.modRevision) ?? 0) === view.revision;
}

export class GuardedPuts {
  readonly #store: Store;
  readonly #leases: LeaseTable;
  readonly #header: HeaderWriter;
  readonly #view = new GuardedPutView();

  constructor(store: Store, leases: LeaseTable, header: HeaderWriter) {
    this.#store = store;
    this.#leases = leases;
    this.#header = header;
  }

  /**
   * Returns false and changes nothing if the transaction has another shape, its compare fails or its lease is missing.
   */
  apply(txn: ReplicatedRequestView, term: number, out: ByteWriter | undefined): boolean {
    const store = this.#store;
    const view = this.#view;
    if (!view.decode(txn.buf, txn.requestStart, txn.requestEnd)) return false;
    const { buf, keyStart, keyEnd, valueStart, valueEnd, lease } = view.put;
    if (!holdsGuard(store, view) || (lease !== 0n && !this.#leases.has(lease))) return false;
    store.begin();
    store.put(buf, keyStart, keyEnd, buf, valueStart, valueEnd, lease);
    const revision = store.end();
    if (out !== undefined) this.#respond(out, revision, term);
    return true;
  }

  /** Writes a TxnResponse {1 header, 2 succeeded, 3 {2 PutResponse}}. */
  #respond(out: ByteWriter, revision: number, term: number): void {
    this.#header.write(out, revision, term);
    out.boolField(2, true);
    out.byte(0x1a);
    const op = beginLength(out);
    out.byte(0x12);
    const put = beginLength(out);
    writeInnerHeader(out, revision);
    endLength(out, put);
    endLength(out, op);
  }
}
