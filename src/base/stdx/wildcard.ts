/**
 * A substring pattern in which `*` matches any bytes and `\` escapes the next byte. Each part between stars is found by
 * the Knuth-Morris-Pratt algorithm, so a search takes linear time whatever the pattern.
 */
const STAR = 0x2a;
const BACKSLASH = 0x5c;

const SAME = Uint8Array.from({ length: 256 }, (_, byte) => byte);
const LOWER_CASE = SAME.map((byte) => (byte >= 0x41 && byte <= 0x5a ? byte + 0x20 : byte));

interface Part {
  readonly bytes: Uint8Array;
  /** For each length matched so far, the length that remains matched after a mismatch. */
  readonly fallback: Int32Array;
  /** How far the part can move on if this byte is under its last one, as in Horspool's algorithm. */
  readonly shift: Int32Array;
}

function partOf(bytes: readonly number[]): Part {
  const fallback = new Int32Array(bytes.length + 1);
  for (let at = 1, length = 0; at < bytes.length; at++) {
    while (length > 0 && bytes[at] !== bytes[length]) length = fallback[length]!;
    if (bytes[at] === bytes[length]) length++;
    fallback[at + 1] = length;
  }
  const shift = new Int32Array(256).fill(bytes.length);
  for (const [at, byte] of bytes.entries()) shift[byte] = bytes.length - 1 - at;
  return { bytes: Uint8Array.from(bytes), fallback, shift };
}

export class Wildcard {
  readonly #parts: readonly Part[];
  readonly #fold: Uint8Array;

  /** Unless `matchCase`, ASCII letters match in either case. */
  constructor(pattern: Uint8Array, matchCase: boolean) {
    this.#fold = matchCase ? SAME : LOWER_CASE;
    const parts: number[][] = [[]];
    for (let at = 0; at < pattern.length; at++) {
      if (pattern[at] === STAR) {
        parts.push([]);
        continue;
      }
      if (pattern[at] === BACKSLASH && at + 1 < pattern.length) at++;
      parts.at(-1)!.push(this.#fold[pattern[at]!]!);
    }
    this.#parts = parts.filter((part) => part.length > 0).map(partOf);
  }

  /** Returns where the first match in `buf[start, end)` begins, or −1. */
  find(buf: Uint8Array, start = 0, end: number = buf.length): number {
    const parts = this.#parts;
    let first = start;
    let at = start;
    for (let i = 0; i < parts.length; i++) {
      at = this.#endOf(parts[i]!, buf, at, end);
      if (at < 0) return -1;
      if (i === 0) first = at - parts[0]!.bytes.length;
    }
    return first;
  }

  #endOf({ bytes, fallback, shift }: Part, buf: Uint8Array, start: number, end: number): number {
    const fold = this.#fold;
    const last = bytes.length - 1;
    let length = 0;
    for (let at = start; at + last - length < end;) {
      const skipped = length === 0 ? shift[fold[buf[at + last]!]!]! : 0;
      if (skipped > 0) {
        at += skipped;
        continue;
      }
      const byte = fold[buf[at++]!];
      while (length > 0 && byte !== bytes[length]) length = fallback[length]!;
      if (byte === bytes[length] && ++length > last) return at;
    }
    return -1;
  }
}
