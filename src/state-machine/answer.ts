/**
 * Builds a response body. Short parts are written to `out` in order, and long parts are inserted between them as pieces
 * that are never concatenated.
 */
import { type ByteWriter, copyOf, type Piece, varintLength } from '../stdx/index.js';
import { beginLength, endLength, type Refusal } from '../wire/index.js';

/** The outcome of an entry that took several slices. */
export interface LongOutcome {
  readonly refusal: Refusal | undefined;
  /** The response, if a caller waits for it. */
  readonly pieces: readonly Piece[];
}

interface Insertion {
  /** The offset in `out` at which the pieces are inserted. */
  at: number;
  readonly pieces: readonly Piece[];
}

export class Answer {
  readonly out: ByteWriter;
  readonly #insertions: Insertion[] = [];
  #insertedBytes = 0;
  /** A response that has exceeded this is incomplete, and must not be sent. */
  bytesMax: number;
  #isTooLong = false;
  /** The largest size that {@link fits} has been asked about. */
  peakBytes = 0;

  constructor(out: ByteWriter, bytesMax = Number.POSITIVE_INFINITY) {
    this.out = out;
    this.bytesMax = bytesMax;
  }

  /** Returns false if `moreBytes` would exceed the limit, and from then on. */
  fits(moreBytes = 0): boolean {
    this.peakBytes = Math.max(this.peakBytes, this.bytes + moreBytes);
    this.#isTooLong ||= this.bytes + moreBytes > this.bytesMax;
    return !this.#isTooLong;
  }

  /** Empties the response and frees memory beyond `capacityMax`. */
  resetWithin(capacityMax: number): void {
    this.out.resetWithin(capacityMax);
    this.#insertions.length = 0;
    this.#insertedBytes = 0;
    this.peakBytes = 0;
    this.#isTooLong = false;
  }

  get bytes(): number {
    return this.out.len + this.#insertedBytes;
  }

  insert(pieces: readonly Piece[]): void {
    for (const { bytes } of pieces) this.#insertedBytes += bytes.length;
    if (pieces.length > 0) this.#insertions.push({ at: this.out.len, pieces });
  }

  /** Appends another response, which must not be used afterwards. */
  append(other: Answer): void {
    const { out } = other;
    this.#isTooLong ||= other.#isTooLong;
    let from = 0;
    for (const { at, pieces } of other.#insertions) {
      this.out.raw(out.buf, from, at);
      this.insert(pieces);
      from = at;
    }
    this.out.raw(out.buf, from, out.len);
  }

  /** Leaves room for the length of what follows, as `beginLength` does. */
  begin(): number {
    return beginLength(this.out);
  }

  end(start: number): void {
    const { out } = this;
    const inserted = this.#insertions.length === 0 ? 0 : this.#insertedSince(start);
    if (inserted === 0) return endLength(out, start);
    const written = out.len - start;
    const extra = varintLength(written + inserted) - 1;
    out.reserve(extra);
    out.buf.copyWithin(start + extra, start, out.len);
    out.len = start - 1;
    out.varint(written + inserted);
    out.len += written;
    for (const insertion of this.#insertions) if (insertion.at >= start) insertion.at += extra;
  }

  #insertedSince(start: number): number {
    let bytes = 0;
    for (const { at, pieces } of this.#insertions) {
      if (at >= start) for (const piece of pieces) bytes += piece.bytes.length;
    }
    return bytes;
  }

  /** Appends the whole response to `to`, including the long parts. */
  writeTo(to: ByteWriter): void {
    const { out } = this;
    let from = 0;
    for (const { at, pieces } of this.#insertions) {
      to.raw(out.buf, from, at);
      for (const { bytes } of pieces) to.raw(bytes);
      from = at;
    }
    to.raw(out.buf, from, out.len);
  }

  /** Returns `head` followed by the whole response. This object may then be reused. */
  finish(head?: ByteWriter): readonly Piece[] {
    const { out } = this;
    const pieces: Piece[] = head === undefined ? [] : [{ bytes: head.finish(), block: undefined }];
    let from = 0;
    const copyTo = (to: number): void => {
      if (to > from) pieces.push({ bytes: copyOf(out.buf, from, to), block: undefined });
      from = to;
    };
    for (const insertion of this.#insertions) {
      copyTo(insertion.at);
      for (const piece of insertion.pieces) pieces.push(piece);
    }
    copyTo(out.len);
    return pieces;
  }
}
