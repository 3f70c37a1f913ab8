/** Reads the records of a database file without lmdb, which would make and write its lock file. */

import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { EMPTY_BYTES } from '../../../base/stdx/index.ts';
import type { BackendReader, Table } from '../../../store/mvcc/index.ts';
import { type CheckDepth, checkLmdbFile } from './check.ts';
import { DatabaseFile } from './database-file.ts';
import { MAIN_TREE_AT, META_BYTES, PAGE_BYTES_AT, TRANSACTION_AT } from './layout.ts';
import { FinishedReader } from './parts.ts';
import { type LmdbTree, LmdbTrees, treeAt } from './trees.ts';

const NO_TREE: LmdbTree = { root: 0, depth: 0 };

type Visit = (key: Uint8Array, value: Uint8Array) => boolean;

export class LmdbFileReader implements BackendReader {
  readonly path: string;
  readonly #fd: number;
  readonly #trees: LmdbTrees;
  readonly #tables = new Map<string, LmdbTree>();
  readonly #finished: FinishedReader;

  /** Throws CorruptBackendError, or the system's error if the file cannot be opened. */
  constructor(path: string, depth: CheckDepth = 'whole') {
    checkLmdbFile(path, depth);
    this.path = path;
    this.#fd = openSync(path, 'r');
    const first = this.#readMeta(0);
    const pageBytes = first.getUint32(PAGE_BYTES_AT, true);
    const second = this.#readMeta(pageBytes);
    const isSecond = second.getBigUint64(TRANSACTION_AT, true) > first.getBigUint64(TRANSACTION_AT, true);
    const main = treeAt(new Uint8Array((isSecond ? second : first).buffer), MAIN_TREE_AT);
    this.#trees = new LmdbTrees(new DatabaseFile(this.#fd, path, pageBytes));
    this.#trees.scan(main, EMPTY_BYTES, undefined, (key, value) => {
      this.#tables.set(String.fromCharCode(...key).replace(/\0$/, ''), treeAt(value));
      return true;
    });
    this.#finished = new FinishedReader({
      get: (table, key) => this.#trees.get(this.#treeOf(table), key),
      scan: (table, from, to, visit) => this.#trees.scan(this.#treeOf(table), from, to, visit),
    });
  }

  get sizeBytes(): number {
    return fstatSync(this.#fd).size;
  }

  /** The file offset of the last visited record. */
  get offset(): number {
    return this.#trees.offset;
  }

  get(table: Table, key: Uint8Array): Uint8Array | undefined {
    return this.#finished.get(table, key);
  }

  scan(table: Table, from: Uint8Array, to: Uint8Array | undefined, visit: Visit): void {
    this.#finished.scan(table, from, to, visit);
  }

  #treeOf(table: Table): LmdbTree {
    return this.#tables.get(table) ?? NO_TREE;
  }

  close(): void {
    closeSync(this.#fd);
  }

  #readMeta(offset: number): DataView {
    const bytes = new Uint8Array(META_BYTES);
    readSync(this.#fd, bytes, 0, META_BYTES, offset);
    return new DataView(bytes.buffer);
  }
}
