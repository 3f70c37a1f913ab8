/**
 * Tokenizes one JSON value, as far as it has arrived and the scanner has verified its syntax. Only the characters in strings can
 * still be invalid. Errors use the texts of Go's protojson, with line and column.
 */
import {
  allocateBytes,
  decodeUtf8,
  EMPTY_BYTES,
  EXCERPT_CHARACTERS_MAX,
  excerptOf,
  isUtf8,
} from '../../../base/stdx/index.ts';
import { integerOf, isInWord } from './json-number.ts';
import { plainEnd } from './json-string.ts';

/** The request's JSON is wrong. */
export class JsonError extends Error {
  override readonly name = 'JsonError';
}

export const Token = {
  OBJECT: 0,
  OBJECT_END: 1,
  ARRAY: 2,
  ARRAY_END: 3,
  STRING: 4,
  NUMBER: 5,
  TRUE: 6,
  FALSE: 7,
  NULL: 8,
  /** The next token has not arrived in full. */
  MORE: 9,
} as const;
export type Token = (typeof Token)[keyof typeof Token];

const QUOTE = 0x22;
const BACKSLASH = 0x5c;

const LETTER_U = 0x75;
const LINE_FEED = 0x0a;
const CARRIAGE_RETURN = 0x0d;

/** What the letters b, f, n, r and t stand for after a backslash. */
const ESCAPED: Readonly<Record<number, number>> = { 98: 8, 102: 12, 110: 10, 114: 13, 116: 9 };
const UNICODE_ESCAPE_BYTES = 6;
const CHARACTER_BYTES_MAX = 4;

/** True for white space and the separators between tokens. */
function isBetween(c: number): boolean {
  return c === 0x20 || c === 0x0a || c === 0x0d || c === 0x09 || c === 0x2c || c === 0x3a;
}

function escapeBytesAt(bytes: Uint8Array, at: number): number {
  return bytes[at + 1] === LETTER_U ? UNICODE_ESCAPE_BYTES : 2;
}

/** The code unit that the escape at `at` stands for. */
function escapedAt(bytes: Uint8Array, at: number): number {
  const letter = bytes[at + 1]!;
  if (letter !== LETTER_U) return ESCAPED[letter] ?? letter;
  let unit = 0;
  for (let i = at + 2; i < at + UNICODE_ESCAPE_BYTES; i++)
    unit = unit * 16 + (bytes[i]! & 15) + (bytes[i]! > 0x39 ? 9 : 0);
  return unit;
}

/** Writes a code point as UTF-8, and returns where it ends. */
function putCharacter(out: Uint8Array, at: number, c: number): number {
  const trailing = c < 0x80 ? 0 : c < 0x800 ? 1 : c < 0x10000 ? 2 : 3;
  out[at++] = trailing === 0 ? c : (0xff80 >> trailing) | (c >> (6 * trailing));
  for (let shift = 6 * (trailing - 1); shift >= 0; shift -= 6) out[at++] = 0x80 | ((c >> shift) & 63);
  return at;
}

export class JsonTokens {
  /** Where the current token begins, and where it ends so far. */
  start = 0;
  end = 0;
  #bytes: Uint8Array = EMPTY_BYTES;
  #isWhole = false;
  /** Where the value begins: columns are counted from there. */
  #origin = -1;
  #isUnfinished = false;
  /** The bytes of the current string that its escapes take beyond one each, or in all if they are line ends. */
  #escapeBytes = 0;

  /** `bytes` begin with those that were given before. */
  extend(bytes: Uint8Array, isWhole: boolean): void {
    this.#bytes = bytes;
    this.#isWhole = isWhole;
  }

  /** A lower bound for the content of an unfinished string, without line ends. It is 0 for any other token. */
  get begunBytes(): number {
    const isString = this.#isUnfinished && this.#bytes[this.start] === QUOTE;
    return isString ? this.end - this.start - 1 - this.#escapeBytes : 0;
  }

  /** Moves to the next token. */
  next(): Token {
    const bytes = this.#bytes;
    if (!this.#isUnfinished) {
      while (this.end < bytes.length && isBetween(bytes[this.end]!)) this.end++;
      if (this.end === bytes.length) return Token.MORE;
      this.start = this.end++;
      this.#escapeBytes = 0;
      if (this.#origin < 0) this.#origin = this.start;
    }
    const c = bytes[this.start]!;
    switch (c) {
      case 0x7b:
        return Token.OBJECT;
      case 0x7d:
        return Token.OBJECT_END;
      case 0x5b:
        return Token.ARRAY;
      case 0x5d:
        return Token.ARRAY_END;
      case QUOTE:
        this.#isUnfinished = !this.#toStringEnd();
        return this.#isUnfinished ? Token.MORE : Token.STRING;
      default:
        while (this.end < bytes.length && isInWord(bytes[this.end]!)) this.end++;
        this.#isUnfinished = this.end === bytes.length && !this.#isWhole;
        if (this.#isUnfinished) return Token.MORE;
        return c === 0x74 ? Token.TRUE : c === 0x66 ? Token.FALSE : c === 0x6e ? Token.NULL : Token.NUMBER;
    }
  }

  /** Returns the value of the current token, which is a number, if that is an integer. */
  integer(): bigint | undefined {
    return integerOf(this.#bytes, this.start, this.end);
  }

  /** Returns the beginning of a token as written, for an error. */
  shown(start = this.start, end = this.end): string {
    const shownEnd = Math.min(end, start + CHARACTER_BYTES_MAX * (EXCERPT_CHARACTERS_MAX + 1));
    return excerptOf(decodeUtf8(this.#bytes, start, shownEnd));
  }

  /** Returns the content of the current token, which is a string, as UTF-8. It may be a view of the input. */
  content(): Uint8Array {
    this.#checkUtf8();
    if (this.#escapeBytes === 0) return this.#bytes.subarray(this.start + 1, this.end - 1);
    const out = allocateBytes(this.end - this.start);
    return out.subarray(0, this.#unescape(out));
  }

  /** Returns the current string, or undefined if it is too long to be the name of a field or an enum. */
  name(): string | undefined {
    if (this.end - this.start > EXCERPT_CHARACTERS_MAX * UNICODE_ESCAPE_BYTES) return void this.check();
    if (this.#escapeBytes > 0) return decodeUtf8(this.content());
    this.#checkUtf8();
    return decodeUtf8(this.#bytes, this.start + 1, this.end - 1);
  }

  /** Validates the current string. */
  check(): void {
    this.#checkUtf8();
    if (this.#escapeBytes > 0) this.#unescape(undefined);
  }

  error(text: string, at = this.start): JsonError {
    return new JsonError(`proto: (${this.#position(at)}): ${text}`);
  }

  syntaxError(text: string): JsonError {
    return new JsonError(`proto: syntax error (${this.#position(this.start)}): ${text}`);
  }

  unexpected(): JsonError {
    return this.syntaxError(`unexpected token ${this.shown()}`);
  }

  #checkUtf8(): void {
    const rest = plainEnd(this.#bytes, this.start + 1, this.end);
    if (!isUtf8(this.#bytes, rest, this.end)) throw this.syntaxError('invalid UTF-8 in string');
  }

  /** Returns false if the end has not arrived. */
  #toStringEnd(): boolean {
    const bytes = this.#bytes;
    let at = this.end;
    while (at < bytes.length && bytes[at] !== QUOTE) {
      if (bytes[at] !== BACKSLASH) {
        at = plainEnd(bytes, at + 1, bytes.length);
        continue;
      }
      const length = escapeBytesAt(bytes, at);
      if (at + length > bytes.length) break;
      const unit = escapedAt(bytes, at);
      this.#escapeBytes += unit === LINE_FEED || unit === CARRIAGE_RETURN ? length : length - 1;
      at += length;
    }
    const isComplete = bytes[at] === QUOTE;
    this.end = isComplete ? at + 1 : at;
    return isComplete;
  }

  /** All strings before `at` are valid, so each byte that does not continue a character is a column. */
  #position(at: number): string {
    const bytes = this.#bytes;
    let [line, column] = [1, 1];
    for (let i = this.#origin; i < at; i++) {
      if (bytes[i] === LINE_FEED) {
        line++;
        column = 1;
      } else if ((bytes[i]! & 0xc0) !== 0x80) column++;
    }
    return `line ${line}:${column}`;
  }

  /** Returns the length of the content. Without `out`, it only checks the escapes. */
  #unescape(out: Uint8Array | undefined): number {
    const bytes = this.#bytes;
    let length = 0;
    for (let at = this.start + 1, end = this.end - 1; at < end;) {
      if (bytes[at] !== BACKSLASH) {
        if (out !== undefined) out[length++] = bytes[at]!;
        at++;
        continue;
      }
      let character = escapedAt(bytes, at);
      at += escapeBytesAt(bytes, at);
      if (character >= 0xd800 && character <= 0xdfff) {
        character = this.#pair(character, at);
        at += UNICODE_ESCAPE_BYTES;
      }
      if (out !== undefined) length = putCharacter(out, length, character);
    }
    return length;
  }

  /** Two escapes that stand for one character. */
  #pair(high: number, at: number): number {
    const low = this.#bytes[at] === BACKSLASH ? escapedAt(this.#bytes, at) : 0;
    if (high <= 0xdbff && low >= 0xdc00 && low <= 0xdfff)
      return 0x10000 + ((high - 0xd800) << 10) + low - 0xdc00;
    const second = this.shown(at, this.end - 1).slice(0, UNICODE_ESCAPE_BYTES);
    throw this.syntaxError(`invalid escape code ${JSON.stringify(second)} in string`);
  }
}
