/**
 * Parses JSON integers, which may have a fraction or an exponent as long as the value is whole. A request can hold millions of
 * zeros, so only the significant digits are copied.
 */
import { decodeLatin1Range, decodeUtf8 } from '../../../base/stdx/index.ts';
import { INTEGER_DIGITS_MAX } from './limits.ts';

const [PLUS, MINUS, POINT, ZERO, NINE, LETTER_E, UNDERSCORE] = [0x2b, 0x2d, 0x2e, 0x30, 0x39, 0x65, 0x5f];
const CHARACTER_BYTES_MAX = 4;

/** True for the characters of numbers, `true`, `false` and `null`. */
export function isInWord(c: number): boolean {
  return (
    (c >= ZERO && c <= NINE) ||
    ((c | 0x20) >= 0x61 && (c | 0x20) <= 0x7a) ||
    c === PLUS ||
    c === MINUS ||
    c === POINT
  );
}

function digitsEnd(text: Uint8Array, at: number, end: number): number {
  while (at < end && text[at]! >= ZERO && text[at]! <= NINE) at++;
  return at;
}

/** The exponent in `text[at, end)`, which is 0 if there is none, and undefined if something else is there. */
function exponentOf(text: Uint8Array, at: number, end: number): number | undefined {
  if (at === end) return 0;
  const sign = text[at + 1];
  const first = sign === PLUS || sign === MINUS ? at + 2 : at + 1;
  if ((text[at]! | 0x20) !== LETTER_E || first >= end || digitsEnd(text, first, end) < end) return undefined;
  let exponent = 0;
  for (let i = first; i < end; i++) exponent = 10 * exponent + text[i]! - ZERO;
  return sign === MINUS ? -exponent : exponent;
}

/** Returns the integer that `text[start, end)` denotes, or undefined if it is no number, not whole, or exceeds 20 digits. */
export function integerOf(text: Uint8Array, start = 0, end = text.length): bigint | undefined {
  let first = text[start] === MINUS ? start + 1 : start;
  const point = digitsEnd(text, first, end);
  if (point === first || (text[first] === ZERO && point > first + 1)) return undefined;
  let last = point < end && text[point] === POINT ? digitsEnd(text, point + 1, end) : point;
  const exponent = last === point + 1 ? undefined : exponentOf(text, last, end);
  if (exponent === undefined) return undefined;
  while (first < last && text[first]! <= ZERO) first++;
  while (first < last && text[last - 1]! <= ZERO) last--;
  if (first === last) return 0n;
  const zeros = exponent + point - last + (last > point ? 1 : 0);
  const hasPoint = first < point && point < last;
  if (zeros < 0 || last - first - (hasPoint ? 1 : 0) + zeros > INTEGER_DIGITS_MAX) return undefined;
  const written = decodeLatin1Range(text, first, last);
  const value = BigInt((hasPoint ? written.replace('.', '') : written) + '0'.repeat(zeros));
  return text[start] === MINUS ? -value : value;
}

/** The integer in a string. As in etcd, whatever follows it is ignored, unless that ends with white space. */
export function quotedIntegerOf(text: Uint8Array): bigint | undefined {
  let end = 0;
  while (end < text.length && (isInWord(text[end]!) || text[end] === UNDERSCORE)) end++;
  if (/\s$/.test(decodeUtf8(text, Math.max(end, text.length - CHARACTER_BYTES_MAX)))) return undefined;
  return integerOf(text, 0, end);
}
