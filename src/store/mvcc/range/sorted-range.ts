/**
 * A range with filters or a sort order. It selects the records, sorts them and then appends the KeyValues, in steps of
 * bounded work. The store may change between steps as long as the revision stays readable.
 *
 * How many keys are considered before filtering and sorting is part of etcd's behaviour. All are considered if there is
 * a filter or an order other than NONE (ascending by key needs no sort). Otherwise only the first limit + 1 in key
 * order are, so a sort target without an order sorts only those.
 */

import { ByteWriter, type PieceWriter } from '../../../base/stdx/index.ts';
import { Interval } from '../interval.ts';
import type { KeyIndex } from '../key-index/key-index.ts';
import { NO_PAGE } from '../key-index/page-pool.ts';
import type { Loads } from '../loads.ts';
import type { KeyValueFields } from '../records/key-value.ts';
import { BestRecords } from './best-records.ts';
import type { RangePage } from './range-page.ts';
import {
  hasFilter,
  passesFilter,
  type RangeQuery,
  SORT_BY_CREATE,
  SORT_BY_KEY,
  SORT_BY_MOD,
  SORT_BY_VALUE,
  SORT_BY_VERSION,
  SORT_DESCEND,
  SORT_NONE,
} from './range-query.ts';
import { NO_RECORD, type RangeRecords } from './range-records.ts';
import { Selection } from './selection.ts';

/** Fetching a record that is not adjacent to the previous one costs as much as visiting this many keys. */
const FETCH_VISITS = 4;
const VALUE_BYTES_PER_VISIT = 1024;

/** Up to this limit only the first records of the order are kept. Each is an object, so more would save no memory. */
const BEST_RECORDS_MAX = 10_000;

export class SortedRange {
  readonly #records: RangeRecords;
  readonly #query: RangeQuery;
  readonly #collector: Collector;
  readonly #selection: Selection | BestRecords;
  /** Defined once the selection is complete. */
  #sorting: Generator<void, void> | undefined;
  #appended = 0;
  #take = 0;

  /** The range takes ownership of `records`. The query's bytes must not change while it runs. */
  constructor(index: KeyIndex, records: RangeRecords, query: RangeQuery) {
    this.#records = records;
    this.#query = query;
    const [isDescending, isByKey] = [query.sortOrder === SORT_DESCEND, query.sortTarget === SORT_BY_KEY];
    this.#selection =
      query.limit > 0 && query.limit <= BEST_RECORDS_MAX
        ? new BestRecords(query.limit, isDescending, isByKey)
        : new Selection(isDescending, isByKey);
    this.#collector = new Collector(index, records, query, this.#selection);
  }

  get heldBytes(): number {
    return this.#selection.heldBytes;
  }

  /** Returns true when the range is over, with the outcome in the query. It may be interrupted, and bytes that it appends are final. */
  step(bounds: RangePage, out: ByteWriter, pieces?: PieceWriter): boolean {
    if (this.#sorting === undefined && !this.#collector.collect(bounds)) return false;
    this.#sorting ??= this.#sort();
    if (this.#sorting.next().done !== true) return false;
    const { bytesMax, visitsMax } = bounds;
    const bytesBefore = pieces?.bytes ?? out.len;
    for (let visits = 0; this.#appended < this.#take; visits += FETCH_VISITS) {
      if (visits >= visitsMax || (pieces?.bytes ?? out.len) - bytesBefore >= bytesMax) return false;
      this.#records.append(this.#refAt(this.#appended), this.#query, out, pieces);
      this.#appended++;
    }
    return true;
  }

  /** Adds the records that the next steps will append. */
  loadNext(loads: Loads): void {
    for (let at = this.#appended; at < this.#take && !loads.isFull; at++)
      this.#records.load(this.#refAt(at), this.#query, loads);
  }

  #refAt(index: number): number {
    return this.#records.refOf(this.#selection.seqAt(index));
  }

  *#sort(): Generator<void, void> {
    const query = this.#query;
    yield* this.#selection.sort();
    const { count } = this.#selection;
    this.#take = query.limit > 0 ? Math.min(count, query.limit) : count;
    query.count = this.#collector.count;
    query.more = this.#take < count;
  }
}

class Collector {
  count = 0;
  readonly #selection: Selection | BestRecords;
  readonly #index: KeyIndex;
  readonly #records: RangeRecords;
  readonly #query: RangeQuery;
  readonly #walk: Interval;
  readonly #filters: boolean;
  /** Keys beyond these are only counted. */
  readonly #fetchMax: number;
  readonly #needsNumbers: boolean;
  /** Where the next step begins. */
  readonly #nextKey = new ByteWriter(64);

  constructor(index: KeyIndex, records: RangeRecords, query: RangeQuery, selection: Selection | BestRecords) {
    this.#selection = selection;
    this.#index = index;
    this.#records = records;
    this.#query = query;
    this.#walk = new Interval(index.tree);
    this.#filters = hasFilter(query);
    const isUnordered = query.sortOrder === SORT_NONE && !this.#filters;
    this.#fetchMax = isUnordered && query.limit > 0 ? query.limit + 1 : Number.POSITIVE_INFINITY;
    this.#needsNumbers =
      this.#filters || (query.sortTarget !== SORT_BY_KEY && query.sortTarget !== SORT_BY_VALUE);
    this.#nextKey.raw(query.keyBuf, query.keyStart, query.keyEnd);
  }

  /** Visits as many keys as `bounds` allow. Returns true if they were the last. */
  collect(bounds: RangePage): boolean {
    const { tree } = this.#index;
    const walk = this.#walk;
    walk.openQuery(this.#query, this.#nextKey);
    let visits = 0;
    let id = -1;
    try {
      for (; walk.page !== NO_PAGE; walk.nextLeaf()) {
        for (let slot = walk.slot; slot < walk.slotEnd; slot++) {
          id = tree.idAt(walk.page, slot);
          if (visits++ >= bounds.visitsMax) return false;
          const ref = this.#records.visible(id);
          if (ref === NO_RECORD) continue;
          if (this.count < this.#fetchMax) visits += this.#consider(ref);
          this.count++;
        }
      }
      return true;
    } finally {
      // After an interruption the next step begins with the same key.
      if (id >= 0) this.#index.copyKey(id, this.#nextKey);
      bounds.visits += visits;
    }
  }

  /** Returns the further visits that the record counts for. */
  #consider(ref: number): number {
    const records = this.#records;
    if (this.#needsNumbers) records.loadNumbers(ref);
    if (this.#filters && !passesFilter(this.#query, records.fields)) return 0;
    this.#select(ref);
    if (this.#query.sortTarget !== SORT_BY_VALUE) return 0;
    const { valueStart, valueEnd } = records.fields;
    return FETCH_VISITS - 1 + Math.floor((valueEnd - valueStart) / VALUE_BYTES_PER_VISIT);
  }

  #select(ref: number): void {
    const records = this.#records;
    const seq = records.seqOf(ref);
    if (this.#query.sortTarget === SORT_BY_VALUE) {
      const buf = records.loadValue(ref);
      this.#selection.addValue(seq, buf, records.fields.valueStart, records.fields.valueEnd);
    } else {
      this.#selection.addNumber(seq, sortNumber(records.fields, this.#query));
    }
  }
}

function sortNumber(fields: KeyValueFields, query: RangeQuery): number {
  switch (query.sortTarget) {
    case SORT_BY_VERSION:
      return fields.version;
    case SORT_BY_CREATE:
      return fields.createRevision;
    case SORT_BY_MOD:
      return fields.modRevision;
    default:
      return 0;
  }
}
