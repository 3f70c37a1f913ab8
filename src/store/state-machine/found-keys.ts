/**
 * Remembers which leased keys a transaction has found where it expected none. That is how every lock recipe takes over the key of
 * its lease, which leaves no other trace. The knowledge is local, and covers only the entries that this process has applied.
 */

import { type Compare, CompareResult, CompareTarget, type TxnRequest } from '../../rpc/wire/index.ts';
import type { Lease, Lessor } from '../lease/index.ts';
import type { Store } from '../mvcc/index.ts';

const expectsNoKey = ({ result, target, createRevision, modRevision, version }: Compare): boolean =>
  result !== CompareResult.LESS && target <= CompareTarget.MOD && !createRevision && !modRevision && !version;

export class FoundKeys {
  readonly #store: Store;
  readonly #lessor: Lessor;
  /** For each lease, the highest create revision among its keys that were found. */
  readonly #newest = new WeakMap<Lease, number>();
  #knownAfter = 0;

  constructor(store: Store, lessor: Lessor) {
    this.#store = store;
    this.#lessor = lessor;
  }

  /** Nothing is known about the keys of a state that was loaded. */
  restart(): void {
    this.#knownAfter = this.#store.revision;
  }

  note({ compare }: TxnRequest): void {
    for (const each of compare) {
      const found = expectsNoKey(each) ? this.#find(each.key) : undefined;
      if (found?.isUnfound === true) this.#newest.set(found.lease, found.createRevision);
    }
  }

  /** True if the key has this create revision, and certainly has not been found. */
  isUnfound(key: Uint8Array, createRevision: number): boolean {
    const found = this.#find(key);
    return found?.createRevision === createRevision && found.isUnfound;
  }

  #find(key: Uint8Array) {
    const kv = this.#store.find(key, 0, key.length);
    const lease = kv && this.#lessor.get(kv.lease);
    if (kv === undefined || lease === undefined) return undefined;
    const { createRevision } = kv;
    return {
      lease,
      createRevision,
      isUnfound: createRevision > (this.#newest.get(lease) ?? this.#knownAfter),
    };
  }
}
