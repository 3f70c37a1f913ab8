/** Half-open intervals of keys, and the tree that a separator makes of keys. */
import { compareBytes, copyOf, successorOf } from './bytes.ts';

export interface KeySpan {
  readonly start: Uint8Array;
  /** Undefined if the span has no end. */
  readonly end: Uint8Array | undefined;
}

const ZERO = Uint8Array.of(0);

/** The keys that begin with `prefix`. */
export function spanOfPrefix(prefix: Uint8Array): KeySpan {
  const start = prefix.length === 0 ? ZERO : prefix;
  const length = prefix.findLastIndex((byte) => byte !== 0xff) + 1;
  if (length === 0) return { start, end: undefined };
  const end = copyOf(prefix, 0, length);
  end[length - 1]!++;
  return { start, end };
}

/** Reads etcd's notation: an empty range end selects one key, and one zero byte selects all following keys. */
export function spanOfRange(key: Uint8Array, rangeEnd: Uint8Array): KeySpan {
  if (rangeEnd.length === 0) return { start: key, end: successorOf(key) };
  return { start: key, end: rangeEnd.length === 1 && rangeEnd[0] === 0 ? undefined : rangeEnd };
}

export function rangeOfSpan({ start, end }: KeySpan): { key: Uint8Array; rangeEnd: Uint8Array } {
  return { key: start, rangeEnd: end ?? ZERO };
}

/** Returns the non-empty parts of `spans` that lie within `bounds`. */
export function clipSpans(spans: readonly KeySpan[], bounds: KeySpan): KeySpan[] {
  return spans.flatMap((span) => {
    const start = compareBytes(span.start, bounds.start) > 0 ? span.start : bounds.start;
    const endsFirst =
      span.end !== undefined && (bounds.end === undefined || compareBytes(span.end, bounds.end) < 0);
    const end = endsFirst ? span.end : bounds.end;
    return end === undefined || compareBytes(start, end) < 0 ? [{ start, end }] : [];
  });
}

/** Returns the position after the first `separator` in `buf[from, end)`, or −1. An empty separator is never found. */
export function afterSeparator(buf: Uint8Array, from: number, end: number, separator: Uint8Array): number {
  if (separator.length === 0) return -1;
  for (let at = from; at + separator.length <= end; at++) {
    let length = 0;
    while (length < separator.length && buf[at + length] === separator[length]) length++;
    if (length === separator.length) return at + length;
  }
  return -1;
}

/** Returns the part of `prefix` that `buf[start, end)` begins with. */
export function commonPrefix(
  prefix: Uint8Array,
  buf: Uint8Array,
  start = 0,
  end: number = buf.length,
): Uint8Array {
  let length = 0;
  while (length < prefix.length && start + length < end && prefix[length] === buf[start + length]) length++;
  return length === prefix.length ? prefix : prefix.subarray(0, length);
}
