/**
 * The unwritten part of a segment is filled with a pattern that depends on the log's salt and the segment's number. A
 * frame that a crash interrupted still has some of it, and a frame that was written and then damaged has none, even if
 * the damage is a sector of zeros. A segment's header says whether it was filled. For a spare, and for a segment that
 * release 0.1 or 0.2 began, the last word tells: no frame covers it, and those releases left zeros or old frames there.
 */
import { putUint32LE } from '../../../base/stdx/index.ts';
import { PREPARE_SLICE_BYTES } from './limits.ts';
import type { SegmentReader } from './segment-reader.ts';

export const PATTERN_BYTES = 8;

export class UnwrittenPattern {
  readonly #low: number;
  readonly #high: number;

  constructor(salt: number, segment: number) {
    this.#low = (Math.imul(salt ^ segment, 0x9e3779b1) | 1) >>> 0;
    this.#high = ~salt >>> 0;
  }

  /** Returns bytes to fill a segment with, for any offset that is a multiple of eight. */
  slice(bytesMax: number): Uint8Array {
    const bytes = new Uint8Array(Math.min(bytesMax, PREPARE_SLICE_BYTES));
    putUint32LE(bytes, 0, this.#low);
    putUint32LE(bytes, 4, this.#high);
    for (let done = PATTERN_BYTES; done < bytes.length; done *= 2) bytes.copyWithin(done, 0, done);
    return bytes;
  }

  async endsSegment(reader: SegmentReader): Promise<boolean> {
    const last = reader.size - (reader.size % PATTERN_BYTES) - PATTERN_BYTES;
    return last >= 0 && (await this.find(reader, last, reader.size, true)) !== undefined;
  }

  /** Returns the offset of the first word in `[from, to)` that is the pattern, or with `isPattern` false that is not. */
  async find(
    reader: SegmentReader,
    from: number,
    to: number,
    isPattern: boolean,
  ): Promise<number | undefined> {
    const end = Math.min(to, reader.size);
    const low = this.#low | 0;
    const high = this.#high | 0;
    for (let at = from; at + PATTERN_BYTES <= end;) {
      if (!reader.has(at, PATTERN_BYTES)) await reader.load(at, PATTERN_BYTES);
      const { bytes, base } = reader;
      const count = Math.floor((Math.min(reader.filled, end - base) - (at - base)) / PATTERN_BYTES);
      const view = new DataView(bytes.buffer, bytes.byteOffset + at - base, count * PATTERN_BYTES);
      const found = scan(view, low, high, isPattern);
      at += found;
      if (found < view.byteLength) return at;
    }
    return undefined;
  }
}

/** Every start scans the rest of a segment. V8 optimizes this loop much sooner outside an async function. */
function scan(view: DataView, low: number, high: number, isPattern: boolean): number {
  const { byteLength } = view;
  let i = 0;
  while (
    i < byteLength &&
    (view.getInt32(i, true) === low && view.getInt32(i + 4, true) === high) !== isPattern
  )
    i += PATTERN_BYTES;
  return i;
}
