/** A read transaction as the port's view. The library only keeps its pages, which are read from the file. */

import { assert } from '../../../base/stdx/index.ts';
import {
  type BackendReader,
  type BackendSnapshot,
  OUTLINED_BYTES_MAX,
  type Table,
} from '../../../store/mvcc/index.ts';
import type { TableTrees } from './last-commit.ts';
import { FinishedReader } from './parts.ts';
import type { LmdbTree, LmdbTrees } from './trees.ts';

/** An open read transaction, whose pages lmdb will not reuse. */
export interface HeldTransaction {
  readonly tables: TableTrees;
  close(): void;
}

export class LmdbSnapshot implements BackendSnapshot {
  readonly outline: BackendReader;
  readonly #reader: BackendReader;
  readonly #transaction: HeldTransaction;
  readonly #trees: LmdbTrees;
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
    return this.#transaction.tables[table];
  }
}
