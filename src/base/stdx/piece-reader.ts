/** Reads a message that lies in pieces, and releases each piece when it has been read. Throws {@link LostPieceError}. */
import { assert } from './assert.ts';
import { giveBlockBack } from './block-pool.ts';
import { ByteReader } from './byte-reader.ts';
import {
  discardPieces,
  heldBytesOfPieces,
  LostPieceError,
  lengthOfPieces,
  loadPiece,
  type MemoryPiece,
  type Piece,
} from './piece.ts';

const VARINT_BYTES_MAX = 10;

export class PieceReader {
  readonly length: number;
  /** The bytes that have not been loaded from a file yet. */
  fileBytes: number;
  /** The pieces that have not been opened, last first. */
  readonly #rest: Piece[];
  readonly #reader = new ByteReader();
  #block: Uint8Array | undefined;
  /** The position in the message at which the open piece begins. */
  #base = 0;
  readonly #isPreview: boolean;

  /** A preview releases none of the pieces, so that another reader can follow it. */
  constructor(pieces: readonly Piece[], isPreview = false) {
    this.#isPreview = isPreview;
    this.length = lengthOfPieces(pieces);
    this.fileBytes = this.length - heldBytesOfPieces(pieces);
    this.#rest = pieces
      .map((piece) => (isPreview && 'block' in piece ? { ...piece, block: undefined } : piece))
      .reverse();
  }

  get position(): number {
    return this.#base + this.#reader.pos;
  }

  /** Returns a reader that has the whole of the next varint. Reading from it advances the position. */
  atVarint(): ByteReader {
    const reader = this.#reader;
    if (reader.end - reader.pos >= VARINT_BYTES_MAX) return reader;
    for (let count = 1; ; count++) {
      const { buf, pos } = this.atBytes(count);
      if (buf[pos + count - 1]! < 128) return reader;
    }
  }

  /** Returns a reader that has at least the next `count` bytes. They are copied together if they span pieces. */
  atBytes(count: number): ByteReader {
    const reader = this.#reader;
    while (reader.pos === reader.end && count > 0) this.#openNext();
    if (reader.end - reader.pos >= count) return reader;
    const { position } = this;
    const joined = new Uint8Array(count);
    for (let at = 0; at < count;) {
      if (reader.pos === reader.end) this.#openNext();
      const part = reader.buf.subarray(reader.pos, Math.min(reader.end, reader.pos + count - at));
      joined.set(part, at);
      at += part.length;
      reader.pos += part.length;
    }
    this.#rest.push({ bytes: reader.buf.subarray(reader.pos, reader.end), block: this.#block });
    this.#block = undefined;
    this.#base = position;
    reader.reset(joined);
    return reader;
  }

  skip(count: number): void {
    const reader = this.#reader;
    const end = this.position + count;
    while (this.#base + reader.end < end) this.#openNext();
    reader.pos = end - this.#base;
  }

  /** Frees the file of a message that will not be read to its end. */
  discard(): void {
    discardPieces(this.#rest);
  }

  #takeNext(): MemoryPiece {
    const piece = this.#rest.pop();
    assert(piece !== undefined, 'a message has as many bytes as its fields claim');
    if (!('file' in piece)) return piece;
    const [loaded, rest] = loadPiece(piece, this.#isPreview) ?? [];
    if (loaded === undefined) throw new LostPieceError();
    if (rest !== undefined) this.#rest.push(rest);
    this.fileBytes -= loaded.bytes.length;
    return loaded;
  }

  #openNext(): void {
    const piece = this.#takeNext();
    if (this.#block !== undefined) giveBlockBack(this.#block);
    this.#block = piece.block;
    this.#base += this.#reader.end;
    this.#reader.reset(piece.bytes);
  }
}
