/**
 * The keys that a user may read, or write, as the union of the intervals that the roles grant. A request is allowed if
 * the union covers it, even if that takes several grants (`[a, c)` and `[c, e)` cover `[a, e)`).
 *
 * The intervals are half-open, sorted, and neither overlap nor touch. A single key `k` is `[k, k + 0x00)`.
 */
import { compareBytes, compareSlices, type KeySpan, spanOfRange } from '../../base/stdx/index.ts';

export function isOpenEnd(rangeEnd: Uint8Array): boolean {
  return rangeEnd.length === 1 && rangeEnd[0] === 0;
}

/** True if `a` reaches at least as far as `b`. */
function reaches(a: Uint8Array | undefined, b: Uint8Array | undefined): boolean {
  if (a === undefined) return true;
  return b !== undefined && compareBytes(a, b) >= 0;
}

/**
 * True if the interval can be granted: a key, and an end that is absent, above the key, or open (etcd's
 * `isValidPermissionRange`).
 */
export function isGrantable(key: Uint8Array, rangeEnd: Uint8Array): boolean {
  if (key.length === 0) return false;
  return rangeEnd.length === 0 || isOpenEnd(rangeEnd) || compareBytes(key, rangeEnd) < 0;
}

/** The order of `a` and `buf[start, end)`. */
function compareTo(a: Uint8Array, buf: Uint8Array, start: number, end: number): number {
  return compareSlices(a, 0, a.length, buf, start, end);
}

function contains(interval: KeySpan, buf: Uint8Array, start: number, end: number): boolean {
  return (
    compareTo(interval.start, buf, start, end) <= 0 &&
    (interval.end === undefined || compareTo(interval.end, buf, start, end) > 0)
  );
}

export class PermissionSet {
  readonly #intervals: readonly KeySpan[];
  /** The interval found last. A request for a key is usually followed by requests for its neighbours. */
  #last: KeySpan | undefined;

  constructor(grants: readonly { readonly key: Uint8Array; readonly rangeEnd: Uint8Array }[]) {
    const sorted = grants
      // etcd stored empty ranges before 3.5.8. They grant nothing.
      .filter(({ key, rangeEnd }) => isGrantable(key, rangeEnd))
      .map(({ key, rangeEnd }) => spanOfRange(key, rangeEnd))
      .sort((a, b) => compareBytes(a.start, b.start));
    const merged: KeySpan[] = [];
    for (const interval of sorted) {
      const last = merged[merged.length - 1];
      if (last === undefined || !reaches(last.end, interval.start)) merged.push(interval);
      else if (!reaches(last.end, interval.end)) merged[merged.length - 1] = { ...last, end: interval.end };
    }
    this.#intervals = merged;
  }

  get spans(): readonly KeySpan[] {
    return this.#intervals;
  }

  /**
   * True if every key of the request's interval is granted. An interval that holds no key is allowed if its start is.
   */
  covers(key: Uint8Array, rangeEnd: Uint8Array): boolean {
    const wanted = spanOfRange(key, rangeEnd);
    const granted = this.#at(wanted.start);
    return granted !== undefined && reaches(granted.end, wanted.end);
  }

  /** Like {@link covers}, for the single key `buf[start, end)` and without allocating. */
  coversKey(buf: Uint8Array, start: number, end: number): boolean {
    return this.#atSlice(buf, start, end) !== undefined;
  }

  #at(key: Uint8Array): KeySpan | undefined {
    return this.#atSlice(key, 0, key.length);
  }

  /** The interval that contains the key. */
  #atSlice(buf: Uint8Array, start: number, end: number): KeySpan | undefined {
    const last = this.#last;
    if (last !== undefined && contains(last, buf, start, end)) return last;
    let low = 0;
    let high = this.#intervals.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (compareTo(this.#intervals[middle]!.start, buf, start, end) <= 0) low = middle + 1;
      else high = middle;
    }
    const found = this.#intervals[low - 1];
    if (found === undefined || !contains(found, buf, start, end)) return undefined;
    this.#last = found;
    return found;
  }
}
