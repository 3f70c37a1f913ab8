/**
 * Writes a length prefix before the length is known. One byte is reserved for it, and the content is moved in the rare
 * case that the length needs more. This is cheaper than measuring first, since most messages are short.
 */
import { type ByteWriter, varintLength } from '../../base/stdx/index.ts';

/** Reserves space for a length; the result goes to {@link endLength}. */
export function beginLength(out: ByteWriter): number {
  out.reserve(1);
  return ++out.len;
}

/** Writes the length of all that was appended since `start` (of {@link beginLength}) in front of it. */
export function endLength(out: ByteWriter, start: number): void {
  const length = out.len - start;
  if (length < 128) {
    out.buf[start - 1] = length;
    return;
  }
  const extra = varintLength(length) - 1;
  out.reserve(extra);
  out.buf.copyWithin(start + extra, start, out.len);
  out.len = start - 1;
  out.varint(length);
  out.len += length;
}
