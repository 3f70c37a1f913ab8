/**
 * Builds a response body. Short parts are written to `out` in order, and long parts are inserted between them as pieces
 * that are never concatenated. A response that outgrows its memory moves to a file, if it has one.
 */
import {
  assert,
  BLOCK_BYTES,
  type ByteWriter,
  copyOf,
  heldBytesOfPieces,
  lengthOfPieces,
  movePieces,
  type Piece,
  type PieceFile,
  type PieceWriter,
  varintLength,
} from '../../base/stdx/index.ts';
import { beginLength, endLength, type Refusal } from '../../rpc/wire/index.ts';

/** The outcome of an entry that took several slices. */
export interface LongOutcome {
  readonly refusal: Refusal | undefined;
  /** The response, if a caller waits for it. */
  readonly pieces: readonly Piece[];
}

interface Insertion {
  /** The offset in `out` at which the pieces are inserted. */
  at: number;
  pieces: readonly Piece[];
}

export class ResponseBuilder {
  readonly out: ByteWriter;
  readonly #insertions: Insertion[] = [];
  #insertedBytes = 0;
  /** The part of the inserted bytes that lies in the file. */
  #fileBytes = 0;
  /** Where the fields begin whose lengths are not written yet. */
  readonly #openFields: number[] = [];
  /** A response that has held more than this in memory is incomplete, and must not be sent. */
  bytesMax: number;
  #isTooLong = false;
  /** The most memory that {@link fits} has been asked about, since the response last moved to its file. */
  peakBytes = 0;
  file: PieceFile | undefined;
  /** The size at which the file is considered again, so that it is written in blocks. */
  #nextMoveBytes = BLOCK_BYTES;

  constructor(out: ByteWriter, bytesMax = Number.POSITIVE_INFINITY) {
    this.out = out;
    this.bytesMax = bytesMax;
  }

  /**
   * Returns false if the memory limit is exceeded, and from then on. `next` has pieces that will be inserted next, and
   * `moreBytes` is other memory. This may move bytes of `out` and `next` to the file.
   */
  fits(next?: PieceWriter, moreBytes = 0): boolean {
    const { file } = this;
    const bytes = this.bytes + (next?.bytes ?? 0);
    let heldBytes = this.heldBytes + (next?.heldBytes ?? 0) + moreBytes;
    if (
      file !== undefined &&
      !this.#isTooLong &&
      (bytes >= this.#nextMoveBytes || heldBytes > this.bytesMax)
    ) {
      this.#nextMoveBytes = bytes + BLOCK_BYTES;
      if (file.isNeededFor(heldBytes)) {
        this.#moveTo(file);
        next?.moveTo(file);
        heldBytes = this.heldBytes + (next?.heldBytes ?? 0) + moreBytes;
        this.peakBytes = 0;
      }
    }
    this.peakBytes = Math.max(this.peakBytes, heldBytes);
    this.#isTooLong ||= heldBytes > this.bytesMax;
    return !this.#isTooLong;
  }

  /** Moves all but the bytes of `out` that precede the innermost open field, whose positions must stay valid. */
  #moveTo(file: PieceFile): void {
    const at = this.#openFields.at(-1) ?? 0;
    const tail = this.#takeFrom(at);
    if (at === 0) this.out.resetWithin(2 * BLOCK_BYTES);
    this.#insertions.push({ at, pieces: tail });
    this.#insertedBytes = 0;
    this.#fileBytes = 0;
    for (const insertion of this.#insertions) {
      insertion.pieces = movePieces(insertion.pieces, file);
      this.#count(insertion.pieces);
    }
  }

  /** Removes everything from `start` on, and returns it as pieces. */
  #takeFrom(start: number): Piece[] {
    const { out } = this;
    const pieces: Piece[] = [];
    let from = start;
    const copyTo = (to: number): void => {
      if (to > from) pieces.push({ bytes: copyOf(out.buf, from, to), block: undefined });
      from = to;
    };
    const first = this.#insertions.findLastIndex(({ at }) => at < start) + 1;
    for (const insertion of this.#insertions.splice(first)) {
      copyTo(insertion.at);
      for (const piece of insertion.pieces) pieces.push(piece);
    }
    copyTo(out.len);
    out.len = start;
    return pieces;
  }

  /** Empties the response, and frees its file and memory beyond `capacityMax`. */
  resetWithin(capacityMax: number): void {
    this.out.resetWithin(capacityMax);
    this.#insertions.length = 0;
    this.#openFields.length = 0;
    this.#insertedBytes = 0;
    this.#fileBytes = 0;
    this.peakBytes = 0;
    this.#isTooLong = false;
    this.#nextMoveBytes = BLOCK_BYTES;
    this.file?.close();
    this.file = undefined;
  }

  get bytes(): number {
    return this.out.len + this.#insertedBytes;
  }

  get heldBytes(): number {
    return this.bytes - this.#fileBytes;
  }

  get isInFile(): boolean {
    return this.file !== undefined && this.file.sizeBytes > 0;
  }

  insert(pieces: readonly Piece[]): void {
    this.#count(pieces);
    if (pieces.length > 0) this.#insertions.push({ at: this.out.len, pieces });
  }

  #count(pieces: readonly Piece[]): void {
    const bytes = lengthOfPieces(pieces);
    this.#insertedBytes += bytes;
    this.#fileBytes += bytes - heldBytesOfPieces(pieces);
  }

  /** Appends another response, which must not be used afterwards. */
  append(other: ResponseBuilder): void {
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

  /** Reserves space for the length of what follows, as `beginLength` does. */
  begin(): number {
    const start = beginLength(this.out);
    this.#openFields.push(start);
    return start;
  }

  end(start: number): void {
    const { out } = this;
    this.#openFields.pop();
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
      if (at >= start) bytes += lengthOfPieces(pieces);
    }
    return bytes;
  }

  /** Appends the whole response to `to`, including the long parts. It must not be in a file. */
  writeTo(to: ByteWriter): void {
    const { out } = this;
    let from = 0;
    for (const { at, pieces } of this.#insertions) {
      to.raw(out.buf, from, at);
      for (const piece of pieces) {
        assert(!('file' in piece), 'a response in a file is sent in pieces');
        to.raw(piece.bytes);
      }
      from = at;
    }
    to.raw(out.buf, from, out.len);
  }

  /** Returns `head` followed by the whole response, whose file the caller now owns. This object must then be reset. */
  finish(head?: ByteWriter): readonly Piece[] {
    const body = this.#takeFrom(0);
    const pieces = this.isInFile ? movePieces(body, this.file!) : body;
    this.file = undefined;
    return head === undefined ? pieces : [{ bytes: head.finish(), block: undefined }, ...pieces];
  }
}
