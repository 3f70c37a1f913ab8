/**
 * Serves range reads. KeyValues are stored in wire format, so a plain range just walks the index and concatenates them.
 * Only filters and sorts collect their records first ({@link SortedRange}).
 */

import type { ByteWriter, PieceWriter } from '../../../base/stdx/index.ts';
import { Interval } from '../interval.ts';
import { NO_PAGE } from '../key-index/page-pool.ts';
import type { Loads } from '../loads.ts';
import type { StoreState } from '../state.ts';
import { RangePage } from './range-page.ts';
import { hasFilter, needsSelection, passesFilter, type RangeQuery } from './range-query.ts';
import { NEWEST, NO_RECORD, RangeRecords } from './range-records.ts';
import { RestCounts } from './rest-counts.ts';
import { SortedRange } from './sorted-range.ts';

export class RangeReader {
  readonly restCounts = new RestCounts();
  readonly #state: StoreState;
  readonly #interval: Interval;
  readonly #records: RangeRecords;
  /** A page without limits, which reads the whole interval at once. */
  readonly #whole = new RangePage(Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY);

  constructor(state: StoreState) {
    this.#state = state;
    this.#interval = new Interval(state.index.tree);
    this.#records = new RangeRecords(state);
  }

  range(query: RangeQuery, out: ByteWriter): void {
    if (this.isReadable(query)) this.#read(query, out);
    // Only now, because the read may be interrupted.
    this.#state.counters.ranges++;
  }

  #read(query: RangeQuery, out: ByteWriter): void {
    if (query.rangeEndEnd === query.rangeEndStart) {
      this.#single(query, out);
    } else if (needsSelection(query)) {
      const sorted = this.sorted(query);
      while (!sorted.step(this.#whole, out));
    } else {
      this.#whole.keysMax = query.keysMax;
      this.#walk(query, this.#whole, out);
      query.count = this.#whole.count;
      query.more = !query.countOnly && query.limit > 0 && query.count > query.limit;
    }
  }

  /** Appends a page of the interval in key order, ignoring filters and sorting. If it is interrupted, the page ends there. */
  page(query: RangeQuery, page: RangePage, out: ByteWriter, pieces?: PieceWriter): void {
    page.appended = 0;
    page.count = 0;
    page.isLast = false;
    if (this.isReadable(query)) this.#walk(query, page, out, pieces);
  }

  /** Adds the records that pages with `keysMax` keys in all would fetch next. */
  loadNext(query: RangeQuery, keysMax: number, loads: Loads): void {
    if (!this.isReadable(query)) return;
    const { tree } = this.#state.index;
    const walk = this.#interval;
    let keys = 0;
    for (walk.openQuery(query); walk.page !== NO_PAGE; walk.nextLeaf()) {
      for (let slot = walk.slot; slot < walk.slotEnd; slot++) {
        if (keys >= keysMax || loads.isFull) return;
        const ref = this.#records.visible(tree.idAt(walk.page, slot));
        if (ref === NO_RECORD) {
          loads.pass();
          continue;
        }
        keys++;
        this.#records.load(ref, query, loads);
      }
    }
  }

  /** A range with filters or another order, to be read in steps. */
  sorted(query: RangeQuery): SortedRange {
    // The range needs its own records, because other reads at other revisions run between its steps.
    const records = new RangeRecords(this.#state);
    // Pin the revision, because the newest one may change before the next step.
    records.revision = query.revision > 0 ? query.revision : this.#revisionOf(query);
    return new SortedRange(this.#state.index, records, query);
  }

  /** Sets the query's status and the revision to read at. */
  isReadable(query: RangeQuery): boolean {
    const state = this.#state;
    query.count = 0;
    query.more = false;
    if (query.revision > state.revision) {
      query.status = 'future';
      return false;
    }
    if (query.revision > 0 && query.revision < state.compactedRevision) {
      query.status = 'compacted';
      return false;
    }
    query.status = 'ok';
    this.#records.revision = this.#revisionOf(query);
    return true;
  }

  #revisionOf(query: RangeQuery): number {
    const revision = Math.max(query.revision, 0);
    if (this.#state.isNewest(revision)) return NEWEST;
    return revision === 0 ? this.#state.revision : revision;
  }

  #single(query: RangeQuery, out: ByteWriter): void {
    const id = this.#state.index.find(query.keyBuf, query.keyStart, query.keyEnd);
    if (id < 0) return;
    const records = this.#records;
    const ref = records.visible(id);
    if (ref === NO_RECORD) return;
    query.count = 1;
    if (query.countOnly) return;
    if (hasFilter(query)) {
      records.loadNumbers(ref);
      if (!passesFilter(query, records.fields)) return;
    }
    if (!query.keysOnly) records.keep(ref);
    records.append(ref, query, out);
  }

  #walk(query: RangeQuery, page: RangePage, out: ByteWriter, pieces?: PieceWriter): void {
    const records = this.#records;
    const { index } = this.#state;
    const { tree } = index;
    const isNewest = records.revision === NEWEST;
    const bytesBefore = pieces?.bytes ?? out.len;
    const walk = this.#interval;
    walk.openQuery(query);
    let visits = 0;
    let count = 0;
    let appended = 0;
    let isFull = false;
    let id = -1;
    page.isLast = false;
    try {
      for (; walk.page !== NO_PAGE; walk.nextLeaf()) {
        if (appended >= page.keysMax && isNewest && walk.isWholeLeaf) {
          count += tree.liveEntries(walk.page);
          continue;
        }
        for (let slot = walk.slot; slot < walk.slotEnd; slot++) {
          id = tree.idAt(walk.page, slot);
          if (isFull || visits++ >= page.visitsMax) return;
          const ref = records.visible(id);
          if (ref === NO_RECORD) continue;
          const isWanted = appended < page.keysMax;
          if (isWanted) this.#append(ref, query, out, pieces);
          count++;
          if (!isWanted) continue;
          isFull = (pieces?.bytes ?? out.len) + records.runBytes - bytesBefore >= page.bytesMax;
          if (++appended < page.keysMax || page.lastKey === undefined) continue;
          index.copyKey(id, page.lastKey);
          page.isLast = !page.countsRest;
          if (page.isLast) return;
        }
      }
      page.isLast = true;
    } finally {
      // After an interruption the next page begins with the same key. After damage, the next range must not inherit the run.
      records.endRun(out, pieces);
      if (!page.isLast && id >= 0) index.copyKey(id, page.nextKey);
      page.count = count;
      page.appended = appended;
      page.visits += visits;
    }
  }

  #append(ref: number, query: RangeQuery, out: ByteWriter, pieces?: PieceWriter): void {
    const records = this.#records;
    if (!query.keysOnly && records.isWorthKeeping(ref)) {
      records.endRun(out, pieces);
      records.keep(ref);
    }
    records.appendToRun(ref, query, out, pieces);
  }
}
