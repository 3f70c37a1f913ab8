/** The keys whose values in a salvaged state cannot be vouched for, and how log entries change that. */

import { decodeLatin1, MalformedError } from '../../../base/stdx/index.ts';
import type { EntryFormat } from '../../../member/server/index.ts';
import { type Entry, EntryKind } from '../../../raft/index.ts';
import {
  DeleteRangeRequest,
  PutRequest,
  ReplicatedRequestView,
  RequestKind,
  TxnRequest,
} from '../../../rpc/wire/index.ts';

interface Write {
  readonly key: Uint8Array;
  readonly rangeEnd?: Uint8Array;
}

/** Keys are in Latin-1, which sorts as their bytes do. */
export class Doubts {
  /** The key had a value that is not in the snapshot. */
  readonly lost: Set<string>;
  /** The key may have another value, or none. */
  readonly uncertain: Set<string>;
  /** True if an entry whose effect is uncertain has changed users or roles, or has enabled or disabled authentication. */
  hasAuthChange = false;
  /** The keys that a range may cover, with the lease of each. */
  readonly #leases: Map<string, bigint>;
  readonly #request = new ReplicatedRequestView();

  constructor(leases: Map<string, bigint>, lost: readonly string[], uncertain: readonly string[]) {
    this.#leases = leases;
    this.lost = new Set(lost);
    this.uncertain = new Set(uncertain);
  }

  /**
   * Notes an entry that was left out, or was applied to a state that lacks something. `isSure` says that it was applied, and
   * that leases and permissions are complete. A plain put or delete then had the same effect as in the cluster.
   */
  note(entry: Entry, format: EntryFormat, isSure: boolean): void {
    const request = this.#request;
    try {
      if (entry.kind !== EntryKind.NORMAL || entry.data.length === 0 || !format.decodeRequest(entry, request))
        return;
    } catch (error) {
      if (error instanceof MalformedError) return;
      throw error;
    }
    const { kind, buf, requestStart, requestEnd } = request;
    if (kind === RequestKind.PUT) {
      const put = PutRequest.decodeUnchecked(buf, requestStart, requestEnd);
      this.#mark(put, isSure && !put.ignoreValue && !put.ignoreLease);
      this.#leases.set(decodeLatin1(put.key), put.lease);
    } else if (kind === RequestKind.DELETE_RANGE) {
      this.#mark(DeleteRangeRequest.decodeUnchecked(buf, requestStart, requestEnd), isSure);
    } else if (kind === RequestKind.TXN) {
      for (const write of writesOf(TxnRequest.decodeUnchecked(buf, requestStart, requestEnd)))
        this.#mark(write, false);
    } else if (!isSure && (kind === RequestKind.LEASE_REVOKE || kind === RequestKind.LEASE_EXPIRE)) {
      for (const [name, lease] of this.#leases) if (lease !== 0n) this.#doubt(name);
    } else if (!isSure && AUTH_CHANGES.includes(kind)) {
      this.hasAuthChange = true;
    }
  }

  #mark({ key, rangeEnd }: Write, isSettled: boolean): void {
    const [from, to] = [decodeLatin1(key), rangeEnd === undefined ? '' : decodeLatin1(rangeEnd)];
    if (rangeEnd === undefined && !this.#leases.has(from)) this.#leases.set(from, 0n);
    const names =
      to === ''
        ? [from]
        : [...this.#leases.keys()].filter((name) => name >= from && (to === '\0' || name < to));
    for (const name of names) {
      if (isSettled) for (const set of [this.lost, this.uncertain]) set.delete(name);
      else this.#doubt(name);
    }
  }

  #doubt(name: string): void {
    if (!this.lost.has(name)) this.uncertain.add(name);
  }
}

const AUTH_CHANGES: readonly number[] = Object.entries(RequestKind)
  .filter(([name]) => name.startsWith('AUTH_'))
  .map(([, kind]) => kind);

function writesOf({ success, failure }: TxnRequest): Write[] {
  return [...success, ...failure].flatMap(({ requestPut, requestDeleteRange, requestTxn }) =>
    requestTxn === undefined ? (requestPut ?? requestDeleteRange ?? []) : writesOf(requestTxn),
  );
}
