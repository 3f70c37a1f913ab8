/** Reads a chunked body (RFC 9112, section 7.1). Extensions and trailers are skipped, up to a size limit. */
import { MalformedError } from '../../../base/stdx/index.ts';

/** The limit applies to each extension, and to all trailers together. */
const SKIPPED_BYTES_MAX = 4096;

/** A length is below 16 to this power, and so a safe integer. */
const LENGTH_DIGITS_MAX = 13;

const CR = 13;
const LF = 10;
const SPACE = 32;
const TAB = 9;
const SEMICOLON = 59;

/** What the next byte is expected to be. */
const Next = {
  /** A digit of a chunk's length, or the character after the length. */
  LENGTH: 0,
  EXTENSION: 1,
  LENGTH_LF: 2,
  DATA: 3,
  DATA_CR: 4,
  DATA_LF: 5,
  /** The first byte of a line after the last chunk. */
  LINE: 6,
  TRAILER: 7,
  TRAILER_LF: 8,
  LAST_LF: 9,
  /** Nothing: the body is over. */
  NONE: 10,
} as const;

type Next = (typeof Next)[keyof typeof Next];

function digitOf(byte: number): number {
  if (byte >= 48 && byte <= 57) return byte - 48;
  const letter = byte | 32;
  return letter >= 97 && letter <= 102 ? letter - 87 : -1;
}

export class ChunkedBody {
  #next: Next = Next.LENGTH;
  /** Bytes of the present chunk that are still to come. */
  #left = 0;
  #digits = 0;
  #skipped = 0;

  get isOver(): boolean {
    return this.#next === Next.NONE;
  }

  /**
   * Reads `bytes` from `start` on, up to the body's end; `onData` is given the bounds of what belongs to the body. Throws
   * MalformedError.
   */
  read(bytes: Uint8Array, start: number, onData: (from: number, to: number) => void): void {
    for (let at = start; at < bytes.length && this.#next !== Next.NONE;) {
      if (this.#next !== Next.DATA) {
        this.#take(bytes[at++]!);
        continue;
      }
      const end = Math.min(bytes.length, at + this.#left);
      this.#left -= end - at;
      if (this.#left === 0) this.#next = Next.DATA_CR;
      onData(at, end);
      at = end;
    }
  }

  #take(byte: number): void {
    switch (this.#next) {
      case Next.LENGTH:
        return this.#takeLength(byte);
      case Next.EXTENSION:
        if (byte === CR) this.#next = Next.LENGTH_LF;
        else this.#skip(byte);
        return;
      case Next.LENGTH_LF:
        this.#expect(byte, LF, this.#left > 0 ? Next.DATA : Next.LINE);
        this.#digits = this.#skipped = 0;
        return;
      case Next.DATA_CR:
        return this.#expect(byte, CR, Next.DATA_LF);
      case Next.DATA_LF:
        return this.#expect(byte, LF, Next.LENGTH);
      case Next.LINE:
      case Next.TRAILER:
        if (byte === CR) this.#next = this.#next === Next.LINE ? Next.LAST_LF : Next.TRAILER_LF;
        else {
          this.#next = Next.TRAILER;
          this.#skip(byte);
        }
        return;
      case Next.TRAILER_LF:
        return this.#expect(byte, LF, Next.LINE);
      case Next.LAST_LF:
        return this.#expect(byte, LF, Next.NONE);
    }
  }

  #takeLength(byte: number): void {
    const digit = digitOf(byte);
    if (digit >= 0) {
      if (++this.#digits > LENGTH_DIGITS_MAX) throw new MalformedError('a chunk is too long');
      this.#left = this.#left * 16 + digit;
      return;
    }
    if (this.#digits === 0) throw new MalformedError('a chunk has no length');
    if (byte === CR) this.#next = Next.LENGTH_LF;
    else if (byte === SEMICOLON || byte === SPACE || byte === TAB) this.#next = Next.EXTENSION;
    else throw new MalformedError('a chunk length is not a number');
  }

  #skip(byte: number): void {
    if (byte === LF) throw new MalformedError('a line ends without CR');
    if (++this.#skipped > SKIPPED_BYTES_MAX) throw new MalformedError('too many extensions or trailers');
  }

  #expect(byte: number, expected: number, next: Next): void {
    if (byte !== expected) throw new MalformedError('chunks are not separated by CRLF');
    this.#next = next;
  }
}
