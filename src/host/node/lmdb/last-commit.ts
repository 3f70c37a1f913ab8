/**
 * Reads the records of the last commit that has ended. It needs no read transaction: lmdb leaves the pages of a commit alone
 * until the one after the next, which begins only after {@link LastCommit.advance}.
 */
import { encodeUtf8, readUint64LE } from '../../../base/stdx/index.ts';
import { type BackendReader, type BackendSize, TABLES, type Table } from '../../../store/mvcc/index.ts';
import type { DatabaseFile } from './database-file.ts';
import {
  FREE_TREE_AT,
  LAST_PAGE_AT,
  MAIN_TREE_AT,
  TREE_BRANCH_PAGES_AT,
  TREE_BYTES,
  TREE_LEAF_PAGES_AT,
  TREE_OVERFLOW_PAGES_AT,
  TREE_RECORDS_AT,
} from './layout.ts';
import { type LmdbTree, LmdbTrees, treeAt } from './trees.ts';

const META_PAGES = 2;

/** The library keeps the names of tables with their terminating zero. */
const NAMES = TABLES.map((table) => [table, encodeUtf8(`${table}\0`)] as const);

export type TableTrees = Record<Table, LmdbTree>;

/** `get` reads the main tree. `show` receives the record that describes each table. */
export function tablesOf(
  file: DatabaseFile,
  get: (name: Uint8Array) => Uint8Array | undefined,
  show?: (record: Uint8Array) => void,
): TableTrees {
  const tables: Partial<TableTrees> = {};
  for (const [table, name] of NAMES) {
    const record = get(name);
    if (record?.length !== TREE_BYTES) return file.fail(0, `the ${table} table is missing`);
    tables[table] = treeAt(record);
    show?.(record);
  }
  return tables as TableTrees;
}

export class LastCommit implements BackendReader {
  size!: BackendSize;
  /** The records of all tables. */
  recordCount = 0;
  readonly #file: DatabaseFile;
  readonly #trees: LmdbTrees;
  #tables!: TableTrees;

  constructor(file: DatabaseFile, meta: Uint8Array) {
    this.#file = file;
    this.#trees = new LmdbTrees(file);
    this.advance(meta);
  }

  /** Moves on to the commit that has written this meta page. */
  advance(meta: Uint8Array): void {
    const trees = this.#trees;
    trees.forget();
    const main = treeAt(meta, MAIN_TREE_AT);
    let pages = META_PAGES + pagesOf(meta, MAIN_TREE_AT) + pagesOf(meta, FREE_TREE_AT);
    let leaves = 0;
    this.recordCount = 0;
    const count = (record: Uint8Array): void => {
      pages += pagesOf(record, 0);
      leaves += readUint64LE(record, TREE_LEAF_PAGES_AT);
      this.recordCount += readUint64LE(record, TREE_RECORDS_AT);
    };
    this.#tables = tablesOf(this.#file, (name) => trees.get(main, name), count);
    const { pageBytes } = this.#file;
    const allocatedBytes = (readUint64LE(meta, LAST_PAGE_AT) + 1) * pageBytes;
    // No checksum covers the counts.
    const inUseBytes = Math.min(pages * pageBytes, allocatedBytes);
    this.size = { allocatedBytes, inUseBytes, leafBytes: Math.min(leaves * pageBytes, inUseBytes) };
  }

  get(table: Table, key: Uint8Array): Uint8Array | undefined {
    return this.#trees.get(this.#tables[table], key);
  }

  touch(table: Table, key: Uint8Array): void {
    this.#trees.get(this.#tables[table], key, false);
  }

  scan(...[table, from, to, visit]: Parameters<BackendReader['scan']>): void {
    this.#trees.scan(this.#tables[table], from, to, visit);
  }

  close(): void {
    this.#trees.close();
  }
}

function pagesOf(record: Uint8Array, at: number): number {
  return (
    readUint64LE(record, at + TREE_BRANCH_PAGES_AT) +
    readUint64LE(record, at + TREE_LEAF_PAGES_AT) +
    readUint64LE(record, at + TREE_OVERFLOW_PAGES_AT)
  );
}
