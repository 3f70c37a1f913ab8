/** Checks the chosen branches of a transaction before anything is changed. */

import { compareBytes, decodeLatin1 } from '../../../base/stdx/index.ts';
import { type DeleteRangeRequest, Reason, type Refusal } from '../../../rpc/wire/index.ts';
import type { Store } from '../../mvcc/index.ts';
import { type LeaseTable, needsKey } from '../apply-kv.ts';
import type { TxnPath } from './choose-path.ts';

/**
 * Checks a chosen path against the state before the transaction: first all puts and then all ranges, as etcd does.
 * `withoutOuter` skips the outermost ranges.
 */
export function checkTxnPath(
  store: Store,
  leases: LeaseTable,
  path: TxnPath,
  withoutOuter = false,
): Refusal | undefined {
  return checkPuts(store, leases, path, new KeyFate()) ?? checkRanges(store, path, withoutOuter);
}

/** Tracks which existing keys survive the operations so far. */
class KeyFate {
  readonly #deletes: DeleteRangeRequest[] = [];
  #puts: Set<string> | undefined;

  noteDelete(request: DeleteRangeRequest): void {
    this.#deletes.push(request);
    this.#puts = undefined;
  }

  /** A put matters only after a deletion. */
  notePut(key: Uint8Array): void {
    if (this.#deletes.length === 0) return;
    this.#puts ??= new Set();
    this.#puts.add(decodeLatin1(key));
  }

  /** True if a key that existed before the transaction is deleted at this point. */
  isGone(key: Uint8Array): boolean {
    if (this.#puts?.has(decodeLatin1(key)) === true) return false;
    return this.#deletes.some((request) => {
      const { key: from, rangeEnd: to } = request;
      if (to.length === 0) return compareBytes(from, key) === 0;
      const isOpen = to.length === 1 && to[0] === 0;
      return compareBytes(from, key) <= 0 && (isOpen || compareBytes(key, to) < 0);
    });
  }
}

/**
 * Checks puts depth first, in execution order. Unlike in a stand-alone put, the key is checked before the lease. A
 * deletion that the static check misses (open-ended or nested) may remove a key that a later put needs. That crashes
 * etcd, whereas Quoin rejects the transaction.
 */
function checkPuts(store: Store, leases: LeaseTable, path: TxnPath, fate: KeyFate): Refusal | undefined {
  for (let i = 0; i < path.ops.length; i++) {
    const { requestPut: put, requestDeleteRange, requestTxn } = path.ops[i]!;
    if (put !== undefined) {
      if (needsKey(put) && (store.find(put.key, 0, put.key.length) === undefined || fate.isGone(put.key))) {
        return Reason.KEY_NOT_FOUND;
      }
      if (put.lease !== 0n && !leases.has(put.lease)) return Reason.LEASE_NOT_FOUND;
      fate.notePut(put.key);
    } else if (requestDeleteRange !== undefined) {
      fate.noteDelete(requestDeleteRange);
    } else if (requestTxn !== undefined) {
      const refusal = checkPuts(store, leases, path.nested[i]!, fate);
      if (refusal !== undefined) return refusal;
    }
  }
  return undefined;
}

/** Returns an error if a range asks for a compacted or future revision. */
export function checkRanges(store: Store, path: TxnPath, withoutOuter = false): Refusal | undefined {
  for (let i = 0; i < path.ops.length; i++) {
    const { requestRange: range, requestTxn } = path.ops[i]!;
    if (range !== undefined) {
      if (withoutOuter || range.revision === 0) continue;
      // Unlike in a plain range, a negative revision is compared too.
      if (range.revision > store.revision) return Reason.FUTURE_REVISION;
      if (range.revision < store.compactedRevision) return Reason.COMPACTED;
    } else if (requestTxn !== undefined) {
      const refusal = checkRanges(store, path.nested[i]!);
      if (refusal !== undefined) return refusal;
    }
  }
  return undefined;
}
