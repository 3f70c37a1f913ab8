import { copyOf, EMPTY_BYTES } from '../../../base/stdx/index.ts';
import type { KeyValueFields } from '../records/key-value.ts';

/** The values of `etcdserverpb.RangeRequest.SortOrder`. */
export const SORT_NONE = 0;
export const SORT_ASCEND = 1;
export const SORT_DESCEND = 2;
export type SortOrder = typeof SORT_NONE | typeof SORT_ASCEND | typeof SORT_DESCEND;

/** The values of `etcdserverpb.RangeRequest.SortTarget`. */
export const SORT_BY_KEY = 0;
export const SORT_BY_VERSION = 1;
export const SORT_BY_CREATE = 2;
export const SORT_BY_MOD = 3;
export const SORT_BY_VALUE = 4;
export type SortTarget =
  | typeof SORT_BY_KEY
  | typeof SORT_BY_VERSION
  | typeof SORT_BY_CREATE
  | typeof SORT_BY_MOD
  | typeof SORT_BY_VALUE;

/** The outcome of a range. `compacted` and `future` are etcd's two revision errors. */
export type RangeStatus = 'ok' | 'compacted' | 'future';

/**
 * A range read and, after {@link Store.range}, its outcome. One object can serve any number of reads: set the fields
 * (or `reset` first), call `range`, and read `status`, `count` and `more`.
 *
 * `key` and `rangeEnd` follow etcd's convention. Without a range end only the key is read. A range end of one zero byte
 * selects every key from `key` on. Otherwise the interval is `[key, rangeEnd)`, which is empty unless the end sorts
 * after the key.
 */
export class RangeQuery {
  keyBuf: Uint8Array = EMPTY_BYTES;
  keyStart = 0;
  keyEnd = 0;
  rangeEndBuf: Uint8Array = EMPTY_BYTES;
  rangeEndStart = 0;
  rangeEndEnd = 0;
  /** The most KeyValues to return. 0 or less means no limit. */
  limit = 0;
  /** The revision to read at; 0 or less is the newest, with the open transaction's own writes. */
  revision = 0;
  sortOrder: SortOrder = SORT_NONE;
  sortTarget: SortTarget = SORT_BY_KEY;
  /** Omits the values, but not the leases: etcd 3.7 drops them too, which breaks clients (etcd-io/etcd#22209). */
  keysOnly = false;
  countOnly = false;
  /** Inclusive bounds, where 0 means none. */
  minModRevision = 0;
  maxModRevision = 0;
  minCreateRevision = 0;
  maxCreateRevision = 0;

  /** The outcome. Unless it is `ok`, nothing was written and `count` and `more` are meaningless. */
  status: RangeStatus = 'ok';
  /** The number of keys in the interval at that revision, regardless of limit and filters. */
  count = 0;
  /** True if the limit cut off results. */
  more = false;

  /** An upper bound on the KeyValues in the response, as far as it is known before reading. */
  get keysMax(): number {
    if (this.countOnly) return 0;
    return this.limit > 0 ? this.limit : Number.POSITIVE_INFINITY;
  }

  /** Returns a copy of the query that owns its bytes. */
  copy(): RangeQuery {
    const copy = Object.assign(new RangeQuery(), this);
    copy.keyBuf = copyOf(this.keyBuf, this.keyStart, this.keyEnd);
    copy.keyStart = 0;
    copy.keyEnd = copy.keyBuf.length;
    copy.rangeEndBuf = copyOf(this.rangeEndBuf, this.rangeEndStart, this.rangeEndEnd);
    copy.rangeEndStart = 0;
    copy.rangeEndEnd = copy.rangeEndBuf.length;
    return copy;
  }

  /** Restores the defaults of a new query. */
  reset(): void {
    this.keyBuf = EMPTY_BYTES;
    this.keyStart = 0;
    this.keyEnd = 0;
    this.rangeEndBuf = EMPTY_BYTES;
    this.rangeEndStart = 0;
    this.rangeEndEnd = 0;
    this.limit = 0;
    this.revision = 0;
    this.sortOrder = SORT_NONE;
    this.sortTarget = SORT_BY_KEY;
    this.keysOnly = false;
    this.countOnly = false;
    this.minModRevision = 0;
    this.maxModRevision = 0;
    this.minCreateRevision = 0;
    this.maxCreateRevision = 0;
    this.status = 'ok';
    this.count = 0;
    this.more = false;
  }
}

/** True if the query filters by revision. */
export function hasFilter(query: RangeQuery): boolean {
  return (
    query.minModRevision !== 0 ||
    query.maxModRevision !== 0 ||
    query.minCreateRevision !== 0 ||
    query.maxCreateRevision !== 0
  );
}

export function passesFilter(query: RangeQuery, fields: KeyValueFields): boolean {
  const { modRevision: mod, createRevision: create } = fields;
  return (
    (query.minModRevision === 0 || mod >= query.minModRevision) &&
    (query.maxModRevision === 0 || mod <= query.maxModRevision) &&
    (query.minCreateRevision === 0 || create >= query.minCreateRevision) &&
    (query.maxCreateRevision === 0 || create <= query.maxCreateRevision)
  );
}

/** True if the response is not simply the interval's KeyValues in key order. A count ignores filters and order. */
export function needsSelection(query: RangeQuery): boolean {
  if (query.countOnly) return false;
  return query.sortTarget !== SORT_BY_KEY || query.sortOrder === SORT_DESCEND || hasFilter(query);
}
