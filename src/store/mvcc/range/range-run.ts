/**
 * A range read in steps of bounded work, all at one revision regardless of writes between them. A compaction or a
 * replacement of the store's content can invalidate it, and it must then be restarted. Within a transaction that cannot
 * happen, and the range sees the transaction's writes.
 */
import type { ByteWriter, PieceWriter } from '../../../base/stdx/index.js';
import { PrefetchList } from './prefetch-list.js';
import type { RangeReader } from './range.js';
import type { RangePage } from './range-page.js';
import { needsSelection, type RangeQuery } from './range-query.js';
import type { SortedRange } from './sorted-range.js';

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
  readonly #parts: () => RangedParts;
  readonly #reader: RangeReader;
  readonly #sorted: SortedRange | undefined;
  #count = 0;
  #remaining: number;
  #needsPrefetch = false;
  /** How many of the next records from the backend have been prefetched. */
  #prefetched = 0;

  /** The run takes ownership of `query`, whose revision must be readable now, or 0 within a transaction. */
  constructor(parts: () => RangedParts, query: RangeQuery) {
    this.#parts = parts;
    this.#reader = parts().reader;
    this.query = query;
    if (needsSelection(query)) this.#sorted = this.#reader.sorted(query);
    this.#remaining = query.keysMax;
  }

  /** The memory that it holds for sorting. */
  get heldBytes(): number {
    return this.#sorted?.heldBytes ?? 0;
  }

  /**
   * Appends as many KeyValues to `out` as `page` allows. With `pieces`, `out` must be its buffer. Returns true when the
   * run is over.
   */
  step(page: RangePage, out: ByteWriter, pieces?: PieceWriter): boolean {
    if (!this.#isValid()) {
      this.isOvertaken = true;
      return true;
    }
    this.#reader.cold.beginSlice(this.#prefetched);
    if (this.#sorted !== undefined) {
      const isOver = this.#sorted.step(page, out, pieces);
      this.#endSlice();
      return isOver;
    }
    page.keysMax = this.#remaining;
    this.#reader.page(this.query, page, out, pieces);
    return this.addPage(page);
  }

  /**
   * Loads the next records in the background if the last step ended for the disk, and otherwise returns undefined. The
   * promise tells whether they really had to be read from the disk.
   */
  prefetch(): Promise<boolean> | undefined {
    if (!this.#needsPrefetch || !this.#isValid()) return undefined;
    this.#needsPrefetch = false;
    const list = new PrefetchList();
    if (this.#sorted !== undefined) this.#sorted.listNext(list);
    else this.#reader.listNext(this.query, this.#remaining, list);
    this.#prefetched = list.records.length;
    return this.#prefetched > 0 ? this.#reader.cold.prefetch(list.records) : undefined;
  }

  #isValid(): boolean {
    const { reader, compactedRevision } = this.#parts();
    const { revision } = this.query;
    return reader === this.#reader && (revision <= 0 || revision >= compactedRevision);
  }

  #endSlice(): void {
    const { cold } = this.#reader;
    this.#needsPrefetch = cold.needsPrefetch;
    this.#prefetched = cold.prefetchedLeft;
  }

  /** Accounts for a page that was read at the run's revision. Returns true if it was the last. */
  addPage(page: RangePage): boolean {
    const { query } = this;
    this.#endSlice();
    this.#count += page.count;
    this.#remaining -= page.appended;
    if (page.isLast) {
      endPages(query, this.#count);
      return true;
    }
    query.keyBuf = page.nextKey.finish();
    query.keyStart = 0;
    query.keyEnd = query.keyBuf.length;
    return false;
  }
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
  const { reader, revision, isWriting } = parts();
  const isSorted = needsSelection(query);
  if (isSorted) {
    if (!reader.isReadable(query)) return undefined;
  } else {
    page.keysMax = query.keysMax;
    reader.cold.beginSlice(0);
    reader.page(query, page, out);
    if (query.status !== 'ok') return undefined;
    if (page.isLast) {
      endPages(query, page.count);
      return undefined;
    }
  }
  const own = query.copy();
  if (own.revision <= 0 && !isWriting) own.revision = revision;
  const run = new RangeRun(parts, own);
  if (!isSorted) {
    run.addPage(page);
    return run;
  }
  if (!run.step(page, out)) return run;
  query.count = own.count;
  query.more = own.more;
  return undefined;
}
