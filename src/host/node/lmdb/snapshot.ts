/**
 * A read transaction as the port's view. Views serve full scans, so they bypass the library and read the
 * file's pages.
 */

import { assert } from '../../../base/stdx/index.js';
import {
  type BackendReader,
  type BackendSnapshot,
  OUTLINED_BYTES_MAX,
  type Table,
} from '../../../store/mvcc/index.js';
import { FinishedReader } from './parts.js';
import type { LmdbTree, LmdbTrees } from './trees.js';

/** An open read transaction, whose pages lmdb will not reuse. */
export interface HeldTransaction {
  treeOf(table: Table): LmdbTree;
  close(): void;
}

export class LmdbSnapshot implements BackendSnapshot {
  readonly outline: BackendReader;
  readonly #reader: BackendReader;
  readonly #transaction: HeldTransaction;
  readonly #trees: LmdbTrees;
  readonly #tables = new Map<Table, LmdbTree>();
  #isClosed = false;

  constructor(transaction: HeldTransaction, trees: LmdbTrees) {
    this.#transaction = transaction;
    this.#trees = trees;
    this.#reader = this.#readerOf(Number.POSITIVE_INFINITY);
    this.outline = this.#readerOf(OUTLINED_BYTES_MAX);
  }

  get(table: Table, key: Uint8Array): Uint8Array | undefined {
    return this.#reader.get(table, key);
  }

  scan(...args: Parameters<BackendReader['scan']>): void {
    this.#reader.scan(...args);
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#trees.close();
    this.#transaction.close();
  }

  #readerOf(readBytesMax: number): BackendReader {
    return new FinishedReader({
      get: (table, key) => this.#trees.get(this.#treeOf(table), key),
      scan: (table, from, to, visit) => this.#trees.scan(this.#treeOf(table), from, to, visit, readBytesMax),
    });
  }

  #treeOf(table: Table): LmdbTree {
    assert(!this.#isClosed, 'read from a closed snapshot');
    const tree = this.#tables.get(table) ?? this.#transaction.treeOf(table);
    this.#tables.set(table, tree);
    return tree;
  }
}
