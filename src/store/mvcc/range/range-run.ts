/**
 * A range read in steps of bounded work, all at one revision regardless of writes between them. A compaction or a
 * replacement of the store's content can invalidate it, and it must then be restarted. Within a transaction that cannot
 * happen, and the range sees the transaction's writes.
 */

import { attempt, ByteWriter, type Loading, type PieceWriter } from '../../../base/stdx/index.ts';
import { Loads } from '../loads.ts';
import type { RangeReader } from './range.ts';
import type { RangePage } from './range-page.ts';
import { needsSelection, type RangeQuery } from './range-query.ts';
import type { SortedRange } from './sorted-range.ts';

/** The store's current parts. */
export interface RangedParts {
  readonly reader: RangeReader;
  readonly revision: number;
  readonly compactedRevision: number;
  /** True if the caller is inside a write transaction and sees its changes. */
  readonly isWriting: boolean;
}

export class RangeRun {
  /** Holds the outcome when the run is over. */
  readonly query: RangeQuery;
  /** The revision was compacted, or the store replaced. */
  isOvertaken = false;
  /** Set if the last step has ended before a record that is not cached. The next step is futile until it resolves. */
  loading: Loading;
  readonly #parts: () => RangedParts;
  readonly #reader: RangeReader;
  readonly #sorted: SortedRange | undefined;
  /** Only for a page of a past revision: its last key, and its count if the page before has left that. */
  readonly #lastKey: ByteWriter | undefined;
  readonly #knownCount: number | undefined;
  #count = 0;
  #remaining: number;

  /** The run takes ownership of `query`, whose revision must be readable now, or 0 within a transaction. */
  constructor(parts: () => RangedParts, query: RangeQuery) {
    this.#parts = parts;
    this.#reader = parts().reader;
    this.query = query;
    if (needsSelection(query)) this.#sorted = this.#reader.sorted(query);
    if (isPastPage(query, parts())) {
      this.#lastKey = new ByteWriter(64);
      this.#knownCount = this.#reader.restCounts.take(query);
    }
    this.#remaining = query.keysMax;
  }

  /** The memory that it holds for sorting. */
  get heldBytes(): number {
    return this.#sorted?.heldBytes ?? 0;
  }

  /**
   * Appends as many KeyValues to `out` as `page` allows. With `pieces`, `out` must be its buffer. Returns true when the
   * run is over. Without `mayPause`, it waits for the disk on this thread.
   */
  step(page: RangePage, out: ByteWriter, pieces?: PieceWriter, mayPause = true): boolean {
    this.loading = undefined;
    if (!this.#isValid()) {
      this.isOvertaken = true;
      return true;
    }
    const sorted = this.#sorted;
    let isOver = false;
    page.keysMax = this.#remaining;
    page.lastKey = this.#lastKey;
    page.countsRest = this.#knownCount === undefined;
    const read = (): void => {
      if (sorted === undefined) this.#reader.page(this.query, page, out, pieces);
      else isOver = sorted.step(page, out, pieces);
    };
    const loading = mayPause ? attempt(read) : void read();
    if (sorted === undefined) return this.addPage(page, loading);
    if (loading !== undefined) this.#lookAhead(loading);
    return isOver;
  }

  #isValid(): boolean {
    const { reader, compactedRevision } = this.#parts();
    const { revision } = this.query;
    return reader === this.#reader && (revision <= 0 || revision >= compactedRevision);
  }

  /** Accounts for a page that was read at the run's revision, perhaps until a load was needed. Returns true if it was the last. */
  addPage(page: RangePage, loading: Loading): boolean {
    const { query } = this;
    this.#count += page.count;
    this.#remaining -= page.appended;
    if (page.isLast) {
      endPages(query, this.#knownCount ?? this.#count);
      if (this.#lastKey !== undefined) this.#reader.restCounts.note(query, this.#lastKey.view());
      return true;
    }
    query.keyBuf = page.nextKey.finish();
    query.keyStart = 0;
    query.keyEnd = query.keyBuf.length;
    if (loading !== undefined) this.#lookAhead(loading);
    return false;
  }

  /** Keys that are adjacent are scattered over the file, so the next records are probably missing too. */
  #lookAhead(loading: Loading): void {
    const loads = new Loads();
    if (this.#sorted === undefined) this.#reader.loadNext(this.query, this.#remaining, loads);
    else this.#sorted.loadNext(loads);
    this.loading = loads.loading ?? loading;
  }
}

function isPastPage(query: RangeQuery, { revision, isWriting }: RangedParts): boolean {
  const isPast = query.revision > 0 && query.revision < revision && !isWriting;
  return isPast && query.limit > 0 && !query.countOnly && !needsSelection(query);
}

function endPages(query: RangeQuery, count: number): void {
  query.count = count;
  query.more = !query.countOnly && query.limit > 0 && count > query.limit;
}

/** Runs the first step of a range. Returns undefined if it was also the last, with the outcome in `query`. */
export function beginRange(
  parts: () => RangedParts,
  query: RangeQuery,
  page: RangePage,
  out: ByteWriter,
): RangeRun | undefined {
  const present = parts();
  const { reader, revision, isWriting } = present;
  const needsRun = needsSelection(query) || isPastPage(query, present);
  let loading: Loading;
  if (needsRun) {
    if (!reader.isReadable(query)) return undefined;
  } else {
    page.keysMax = query.keysMax;
    page.lastKey = undefined;
    loading = attempt(() => reader.page(query, page, out));
    if (query.status !== 'ok') return undefined;
    if (page.isLast) {
      endPages(query, page.count);
      return undefined;
    }
  }
  const own = query.copy();
  if (own.revision <= 0 && !isWriting) own.revision = revision;
  const run = new RangeRun(parts, own);
  if (!needsRun) {
    run.addPage(page, loading);
    return run;
  }
  if (!run.step(page, out)) return run;
  query.count = own.count;
  query.more = own.more;
  return undefined;
}
