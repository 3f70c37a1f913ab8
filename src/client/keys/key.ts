/**
 * Keys as strings. Keys are bytes, nearly always text; a byte that is not UTF-8 stands in the string as a lone surrogate
 * (U+DC80 to U+DCFF), so that each key has one string of its own and comes back as it was.
 */
import { copyOf, decodeLossless, EMPTY_BYTES, encodeLossless } from '../../stdx/index.js';

/** Text, or the bytes themselves. */
export type Key = string | Uint8Array;

export function encodeKey(key: Key): Uint8Array {
  return typeof key === 'string' ? encodeLossless(key) : key;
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
