/**
 * Commits that span several event-loop iterations. lmdb allows one write transaction at a time, and the
 * library ends it with the iteration, so each part is its own transaction. A marker in the `meta` table makes
 * them atomic: it names the commit's first record and is deleted with the last part. While it exists, readers
 * do not see records of the `key` table from that one on. Opening the file removes them, and their writer
 * will write them again.
 */

import { assert, compareBytes, copyOf, encodeUtf8, equalBytes } from '../../../base/stdx/index.ts';
import type { BackendReader, BackendTransaction, Table } from '../../../store/mvcc/index.ts';

const MARK_KEY = encodeUtf8('unfinished');
/** The number of records removed per commit after a crash. */
const REMOVED_AT_ONCE = 4096;

/** One part is written while the next is built. Keeping more alive would lengthen each garbage collection. */
const PARTS_UNDER_WAY_MAX = 2;
const NOTHING = (): void => {};

type Commit = (fill: (tx: BackendTransaction) => void) => Promise<void>;

/** Writes everything that `fill` produces, one part per `commit`. The library may merge some parts. */
export async function commitParts(fill: (tx: BackendTransaction) => boolean, commit: Commit): Promise<void> {
  const underWay: Promise<void>[] = [];
  let isMarked = false;
  let hasMore = true;
  const writePart = (tx: BackendTransaction): void => {
    let first: Uint8Array | undefined;
    hasMore = fill({
      put(table, key, value) {
        if (table === 'key') first ??= key;
        tx.put(table, key, value);
      },
      delete: (table, key) => tx.delete(table, key),
    });
    if (hasMore && !isMarked) {
      assert(first !== undefined, 'the first part of several has records');
      tx.put('meta', MARK_KEY, copyOf(first));
    } else if (!hasMore && isMarked) {
      tx.delete('meta', MARK_KEY);
    }
    isMarked = hasMore;
  };
  while (hasMore) {
    const part = commit(writePart);
    part.catch(NOTHING);
    underWay.push(part);
    if (underWay.length >= PARTS_UNDER_WAY_MAX) await underWay.shift();
    else await new Promise((resolve) => setImmediate(resolve));
  }
  await Promise.all(underWay);
}

/** Reads a database whose last commit may be unfinished. */
export class FinishedReader implements BackendReader {
  readonly #inner: BackendReader;
  readonly #from: Uint8Array | undefined;

  constructor(inner: BackendReader) {
    this.#inner = inner;
    const from = inner.get('meta', MARK_KEY);
    this.#from = from && copyOf(from);
  }

  get(table: Table, key: Uint8Array): Uint8Array | undefined {
    return this.#isHidden(table, key) ? undefined : this.#inner.get(table, key);
  }

  scan(
    table: Table,
    from: Uint8Array,
    to: Uint8Array | undefined,
    visit: (key: Uint8Array, value: Uint8Array) => boolean,
  ): void {
    if (this.#from === undefined) return this.#inner.scan(table, from, to, visit);
    this.#inner.scan(table, from, to, (key, value) => {
      if (!this.#isHidden(table, key)) return visit(key, value);
      return table === 'meta';
    });
  }

  #isHidden(table: Table, key: Uint8Array): boolean {
    if (this.#from === undefined) return false;
    if (table === 'key') return compareBytes(key, this.#from) >= 0;
    return table === 'meta' && equalBytes(key, MARK_KEY);
  }
}

/** Removes what a crash has left of an unfinished commit. */
export async function removeUnfinished(reader: BackendReader, commit: Commit): Promise<void> {
  const mark = reader.get('meta', MARK_KEY);
  if (mark === undefined) return;
  const from = copyOf(mark);
  for (;;) {
    const keys: Uint8Array[] = [];
    reader.scan('key', from, undefined, (key) => keys.push(copyOf(key)) < REMOVED_AT_ONCE);
    if (keys.length === 0) break;
    await commit((tx) => {
      for (const key of keys) tx.delete('key', key);
    });
  }
  await commit((tx) => tx.delete('meta', MARK_KEY));
}
