/**
 * The greatest key that each table of a database has ever had. lmdb splits a full page in the middle, also
 * when keys come in their order, as revisions do: two records of 1.5 kB would take three pages. A key that is
 * greater than all of them may be appended, which fills the pages; lmdb would drop any other appended key, so
 * the tracked key must never be too small.
 */

import { compareBytes, EMPTY_BYTES } from '../../../base/stdx/index.ts';
import { TABLES, type Table } from '../../../store/mvcc/index.ts';

/** The part of a table that is needed to find its last key. */
export interface KeyedStore {
  getKeys(options: { readonly reverse: true; readonly limit: 1 }): Iterable<Uint8Array>;
}

export class LastKeys {
  readonly #keys = new Map<Table, Uint8Array>();

  constructor(stores: Readonly<Record<Table, KeyedStore>>) {
    for (const table of TABLES) {
      const [last = EMPTY_BYTES] = stores[table].getKeys({ reverse: true, limit: 1 });
      this.#keys.set(table, last.slice());
    }
  }

  /** True if `key` comes after all present ones; it is then the last one. */
  follows(table: Table, key: Uint8Array): boolean {
    if (compareBytes(key, this.#keys.get(table)!) <= 0) return false;
    this.#keys.set(table, key);
    return true;
  }

  /** Copies the keys. Call this before their bytes may change. */
  keep(): void {
    for (const [table, key] of this.#keys) this.#keys.set(table, key.slice());
  }
}
