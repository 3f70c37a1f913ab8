/** Ranges of keys, compared as bytes. */

/** As a key: the least there is. As an end: no end. */
export const ZERO_KEY: Buffer = Buffer.from([0]);
const NO_KEY = Buffer.alloc(0);

export function toBuffer(input: string | Buffer | Uint8Array | number): Buffer {
  if (Buffer.isBuffer(input)) return input;
  return typeof input === 'number' ? Buffer.from(String(input)) : Buffer.from(input as string);
}

/** The first key after all that begin with the prefix. */
export function endOfPrefix(prefix: Buffer): Buffer {
  for (let i = prefix.length - 1; i >= 0; i--) {
    if (prefix[i]! === 0xff) continue;
    const end = Buffer.from(prefix.subarray(0, i + 1));
    end[i]!++;
    return end;
  }
  return ZERO_KEY;
}

export type Rangable =
  Range | string | Buffer | { start: string | Buffer; end: string | Buffer } | { prefix: string | Buffer };

/** The keys from `start` up to but excluding `end`. An empty end means the single key `start`; a zero byte means no end. */
export class Range {
  readonly start: Buffer;
  readonly end: Buffer;

  constructor(start: Buffer | string, end: Buffer | string = NO_KEY) {
    this.start = toBuffer(start);
    this.end = toBuffer(end);
  }

  /** Selects all keys that start with the prefix. */
  static prefix(prefix: string | Buffer): Range {
    const start = toBuffer(prefix);
    return start.length === 0 ? new Range(ZERO_KEY, ZERO_KEY) : new Range(start, endOfPrefix(start));
  }

  static from(v: Rangable): Range {
    if (v instanceof Range) return v;
    if (typeof v === 'string' || Buffer.isBuffer(v)) return new Range(v);
    return 'prefix' in v ? Range.prefix(v.prefix) : new Range(v.start, v.end);
  }

  includes(value: string | Buffer): boolean {
    const key = toBuffer(value);
    return this.start.compare(key) <= 0 && endsAfter(this, key);
  }

  /** Returns -1 if this range is before the other one, 1 if it is after it, and 0 if they overlap. */
  compare(other: Range): number {
    if (!endsAfter(this, other.start)) return -1;
    return endsAfter(other, this.start) ? 0 : 1;
  }
}

/** True if the key is before the end of the range. */
function endsAfter({ start, end }: Range, key: Buffer): boolean {
  if (end.length === 0) return key.compare(start) <= 0;
  return end.equals(ZERO_KEY) || key.compare(end) < 0;
}
