/** Byte strings: plain `Uint8Array`, compared as unsigned bytes, shorter first on a common prefix. */
import { allocateBytes } from './activity.ts';

export const EMPTY_BYTES: Uint8Array = new Uint8Array(0);

/** Copies up to this many bytes are faster as a loop than as a `set` of a `subarray`, which is garbage, too. */
const LOOP_COPY_BYTES_MAX = 48;

/** Copies `src[start, end)` to `dst` at `at`. The ranges must not overlap in one buffer. */
export function copyBytes(dst: Uint8Array, at: number, src: Uint8Array, start: number, end: number): void {
  if (end - start <= LOOP_COPY_BYTES_MAX) {
    let i = start;
    let j = at;
    for (; i + 4 <= end; i += 4, j += 4) {
      dst[j] = src[i]!;
      dst[j + 1] = src[i + 1]!;
      dst[j + 2] = src[i + 2]!;
      dst[j + 3] = src[i + 3]!;
    }
    for (; i < end; i++, j++) dst[j] = src[i]!;
  } else if (start === 0 && end === src.length) {
    dst.set(src, at);
  } else {
    dst.set(src.subarray(start, end), at);
  }
}

/** Negative, zero or positive as `a` sorts before, with or after `b`. */
export function compareBytes(a: Uint8Array, b: Uint8Array): number {
  const n = a.length < b.length ? a.length : b.length;
  for (let i = 0; i < n; i++) {
    const d = a[i]! - b[i]!;
    if (d !== 0) return d;
  }
  return a.length - b.length;
}

/** From this length on, two views cost less than they save. */
const LONG_SLICE_BYTES = 512;

/** The length of the common prefix, in whole words of four bytes, and at most `n`. */
function equalWordBytes(a: Uint8Array, aStart: number, b: Uint8Array, bStart: number, n: number): number {
  const aWords = new DataView(a.buffer, a.byteOffset + aStart, n);
  const bWords = new DataView(b.buffer, b.byteOffset + bStart, n);
  let i = 0;
  while (i + 4 <= n && aWords.getInt32(i, true) === bWords.getInt32(i, true)) i += 4;
  return i;
}

/** {@link compareBytes} of `a[aStart, aEnd)` and `b[bStart, bEnd)`. */
export function compareSlices(
  a: Uint8Array,
  aStart: number,
  aEnd: number,
  b: Uint8Array,
  bStart: number,
  bEnd: number,
): number {
  const aLength = aEnd - aStart;
  const bLength = bEnd - bStart;
  const n = aLength < bLength ? aLength : bLength;
  for (let i = n < LONG_SLICE_BYTES ? 0 : equalWordBytes(a, aStart, b, bStart, n); i < n; i++) {
    const d = a[aStart + i]! - b[bStart + i]!;
    if (d !== 0) return d;
  }
  return aLength - bLength;
}

export function equalBytes(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}

/** `src[start, end)` in the same memory. Creating a view takes as long as a checksum of a kilobyte. */
export function viewOf(src: Uint8Array, start: number, end: number): Uint8Array {
  return start === 0 && end === src.length ? src : src.subarray(start, end);
}

/** A copy of `src[start, end)` with a backing buffer of its own. */
export function copyOf(src: Uint8Array, start = 0, end = src.length): Uint8Array {
  const out = allocateBytes(end - start);
  copyBytes(out, 0, src, start, end);
  return out;
}

/** The smallest byte string that sorts after `key`. */
export function successorOf(key: Uint8Array): Uint8Array {
  const next = new Uint8Array(key.length + 1);
  next.set(key);
  return next;
}

export function concatBytes(parts: readonly Uint8Array[]): Uint8Array {
  let length = 0;
  for (const part of parts) length += part.length;
  const out = new Uint8Array(length);
  let at = 0;
  for (const part of parts) {
    out.set(part, at);
    at += part.length;
  }
  return out;
}

/** V8 copies a string below this length when it appends to it. A longer one would become a list of its parts. */
const FLAT_CHARACTERS_MAX = 12;
const ARGUMENTS_MAX = 4096;

/** One character per byte: a string that is equal exactly for equal bytes, to serve as a map's key. */
export function decodeLatin1(bytes: Uint8Array): string {
  return decodeLatin1Range(bytes, 0, bytes.length);
}

export function decodeLatin1Range(bytes: Uint8Array, start: number, end: number): string {
  let out = '';
  if (end - start <= FLAT_CHARACTERS_MAX) {
    for (let i = start; i < end; i++) out += String.fromCharCode(bytes[i]!);
    return out;
  }
  for (let i = start; i < end; i += ARGUMENTS_MAX) {
    const run = bytes.subarray(i, Math.min(end, i + ARGUMENTS_MAX));
    out += String.fromCharCode.apply(null, run as unknown as number[]);
  }
  return out;
}
