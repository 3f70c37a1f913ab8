/**
 * Keys as strings. Keys are bytes, nearly always text; a byte that is not UTF-8 stands in the string as a lone surrogate
 * (U+DC80 to U+DCFF), so that each key has one string of its own and comes back as it was.
 */
import {
  compareBytes,
  copyOf,
  decodeLossless,
  EMPTY_BYTES,
  encodeLossless,
} from '../../../base/stdx/index.ts';
import { checkValue, KEY } from '../checks/values.ts';

/** A key, as a string or as bytes. */
export type Key = string | Uint8Array;

export function encodeKey(key: Key): Uint8Array {
  if (typeof key === 'string') return encodeLossless(key);
  checkValue('a key', key, KEY);
  return key;
}

export function decodeKey(bytes: Uint8Array, start = 0): string {
  return decodeLossless(bytes, start);
}

/** The end of the range of all keys that begin with `prefix`. */
export function prefixEnd(prefix: Uint8Array): Uint8Array {
  for (let length = prefix.length; length > 0; length--) {
    if (prefix[length - 1] === 0xff) continue;
    // A Buffer's own slice would be the caller's memory.
    const end = copyOf(prefix, 0, length);
    end[length - 1]!++;
    return end;
  }
  return ALL_FOLLOWING;
}

/** As the end of a range: all keys from its begin on. */
export const ALL_FOLLOWING: Uint8Array = Uint8Array.of(0);

/** As the begin of a range: the first key there can be. */
const FIRST_KEY: Uint8Array = Uint8Array.of(0);

export interface KeyRange {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
}

/** All keys that begin with `prefix`; with none, all there are. */
export function rangeOfPrefix(prefix: Uint8Array): KeyRange {
  return { key: prefix.length === 0 ? FIRST_KEY : prefix, rangeEnd: prefixEnd(prefix) };
}

export function rangeOfKey(key: Uint8Array): KeyRange {
  return { key, rangeEnd: EMPTY_BYTES };
}

/** The part of a range from `from` up to `to`. Either may be undefined. */
export function narrowed(
  range: KeyRange,
  from: Uint8Array | undefined,
  to: Uint8Array | undefined,
): KeyRange {
  const key = from !== undefined && compareBytes(from, range.key) > 0 ? from : range.key;
  // As in etcd, the key with one zero byte stands for "no end".
  if (to === undefined || isEndless(to)) return { key, rangeEnd: range.rangeEnd };
  if (!isEndless(range.rangeEnd) && compareBytes(to, range.rangeEnd) >= 0)
    return { key, rangeEnd: range.rangeEnd };
  // No key comes before the empty one, but an empty end would select the single key.
  return to.length === 0 ? { key: NO_KEYS, rangeEnd: NO_KEYS } : { key, rangeEnd: to };
}

const NO_KEYS: Uint8Array = Uint8Array.of(1);

function isEndless(rangeEnd: Uint8Array): boolean {
  return rangeEnd.length === 1 && rangeEnd[0] === 0;
}

/** True if every key of `inner` is in `outer`, which is the range of a prefix. */
export function contains(outer: KeyRange, { key, rangeEnd }: KeyRange): boolean {
  if (compareBytes(key, outer.key) < 0) return false;
  if (isEndless(outer.rangeEnd)) return true;
  if (rangeEnd.length === 0) return compareBytes(key, outer.rangeEnd) < 0;
  return !isEndless(rangeEnd) && compareBytes(rangeEnd, outer.rangeEnd) <= 0;
}

/** A key as it appears in messages. */
export function quoted(key: Uint8Array): string {
  return JSON.stringify(decodeKey(key));
}
