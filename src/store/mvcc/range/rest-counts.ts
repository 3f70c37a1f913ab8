/**
 * Remembers how many keys follow a page that was read at a past revision. Each response counts the whole rest of its range, and only
 * at the newest revision can that skip whole leaves, so a list in pages would take quadratic time. The keys of a past revision never change.
 */
import { decodeLatin1, decodeLatin1Range } from '../../../base/stdx/index.ts';
import type { RangeQuery } from './range-query.ts';

/** The lists that can be in progress at once, and the longest key and range end of one. */
const LISTS_MAX = 128;
const BOUNDS_BYTES_MAX = 2048;

export class RestCounts {
  /** The oldest is first. */
  readonly #counts = new Map<string, number>();

  /** Returns the query's count if it continues a page, and forgets it. */
  take(query: RangeQuery): number | undefined {
    if (isTooLong(query, query.keyEnd - query.keyStart)) return undefined;
    const name = nameOf(query, decodeLatin1Range(query.keyBuf, query.keyStart, query.keyEnd));
    const count = this.#counts.get(name);
    this.#counts.delete(name);
    return count;
  }

  /** Takes a query with its outcome. Clients continue with the smallest key after the last one. */
  note(query: RangeQuery, lastKey: Uint8Array): void {
    if (!query.more || isTooLong(query, lastKey.length + 1)) return;
    this.#counts.set(nameOf(query, `${decodeLatin1(lastKey)}\0`), query.count - query.limit);
    if (this.#counts.size > LISTS_MAX) this.#counts.delete(this.#counts.keys().next().value!);
  }
}

const isTooLong = ({ rangeEndStart, rangeEndEnd }: RangeQuery, keyBytes: number): boolean =>
  keyBytes + rangeEndEnd - rangeEndStart > BOUNDS_BYTES_MAX;

const nameOf = ({ revision, rangeEndBuf, rangeEndStart, rangeEndEnd }: RangeQuery, key: string): string =>
  `${revision} ${key.length} ${key}${decodeLatin1Range(rangeEndBuf, rangeEndStart, rangeEndEnd)}`;
