/** Finds single fields in an encoded response, which may be long and partly in a file, without decoding or copying the rest. */
import { lengthOfPieces, type Piece } from '../../base/stdx/index.ts';

const WIRE_VARINT = 0;
const FIELD_HEADER = 1;
const FIELD_REVISION = 3;

const lengthOf = (piece: Piece): number => ('file' in piece ? piece.length : piece.bytes.length);

export class ResponseReader {
  readonly #byteAt: (at: number) => number;
  readonly #start: number;
  readonly #end: number;
  #at = 0;

  private constructor(byteAt: (at: number) => number, start: number, end: number) {
    this.#byteAt = byteAt;
    this.#start = start;
    this.#end = end;
  }

  static of(buf: Uint8Array, start: number, end: number): ResponseReader {
    return new ResponseReader((at) => buf[at]!, start, end);
  }

  /** A file that is gone reads as zeros, which end a message. */
  static ofPieces(pieces: readonly Piece[]): ResponseReader {
    const byte = new Uint8Array(1);
    let [index, offset] = [0, 0];
    const byteAt = (at: number): number => {
      while (at < offset) offset -= lengthOf(pieces[--index]!);
      while (index < pieces.length && at >= offset + lengthOf(pieces[index]!))
        offset += lengthOf(pieces[index++]!);
      const piece = pieces[index];
      if (piece === undefined) return 0;
      if (!('file' in piece)) return piece.bytes[at - offset]!;
      return piece.file.read(piece.start + at - offset, byte) ? byte[0]! : 0;
    };
    return new ResponseReader(byteAt, 0, lengthOfPieces(pieces));
  }

  /** The revision in the header, or 0 if there is none. */
  get revision(): number {
    return this.message(FIELD_HEADER)?.integer(FIELD_REVISION) ?? 0;
  }

  /** Returns 0 if the field is absent. */
  integer(field: number): number {
    this.#at = this.#start;
    return this.#seek(field) ?? 0;
  }

  message(field: number): ResponseReader | undefined {
    this.#at = this.#start;
    return this.#next(field);
  }

  messages(field: number): ResponseReader[] {
    const found: ResponseReader[] = [];
    for (let each = this.message(field); each !== undefined; each = this.#next(field)) found.push(each);
    return found;
  }

  /** Copies the whole message, so it is only for short ones. */
  bytes(): Uint8Array {
    return Uint8Array.from({ length: this.#end - this.#start }, (_, i) => this.#byteAt(this.#start + i));
  }

  #next(field: number): ResponseReader | undefined {
    const length = this.#seek(field);
    if (length === undefined) return undefined;
    this.#at += length;
    return new ResponseReader(this.#byteAt, this.#at - length, this.#at);
  }

  /** Returns the field's value or length. A response has only these two wire types, and its fields are in ascending order. */
  #seek(field: number): number | undefined {
    while (this.#at < this.#end) {
      const tag = this.#varint();
      if (tag === 0 || tag >> 3 > field) break;
      const value = this.#varint();
      if (tag >> 3 === field) return value;
      if ((tag & 7) !== WIRE_VARINT) this.#at += value;
    }
    return undefined;
  }

  #varint(): number {
    for (let value = 0, factor = 1; ; factor *= 128) {
      const byte = this.#byteAt(this.#at++);
      value += (byte & 127) * factor;
      if (byte < 128) return value;
    }
  }
}
