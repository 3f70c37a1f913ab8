/**
 * Converts arbitrary bytes to a unique string and back. A byte that is not UTF-8 becomes a lone surrogate,
 * U+DC80 to U+DCFF, which decoded text never contains (as in Python's PEP 383).
 */
import { concatBytes } from './bytes.js';
import { decodeUtf8, encodeUtf8, isUtf8 } from './utf8.js';

const ESCAPED = /(^|[^\ud800-\udbff])[\udc80-\udcff]/;
const SURROGATE = 0xdc00;

export function encodeLossless(text: string): Uint8Array {
  if (!ESCAPED.test(text)) return encodeUtf8(text);
  const parts: Uint8Array[] = [];
  let start = 0;
  for (let i = 0; i < text.length; i++) {
    const c = text.charCodeAt(i);
    if (c >= 0xd800 && c < SURROGATE) i++;
    else if (c >= SURROGATE + 0x80 && c <= SURROGATE + 0xff) {
      parts.push(encodeUtf8(text.slice(start, i)), Uint8Array.of(c - SURROGATE));
      start = i + 1;
    }
  }
  parts.push(encodeUtf8(text.slice(start)));
  return concatBytes(parts);
}

export function decodeLossless(bytes: Uint8Array, start = 0, end = bytes.length): string {
  if (isUtf8(bytes, start, end)) return decodeUtf8(bytes, start, end);
  let text = '';
  for (let i = start; i < end; ) {
    let length = 1;
    while (length <= 4 && !(i + length <= end && isUtf8(bytes, i, i + length))) length++;
    if (length <= 4) text += decodeUtf8(bytes, i, i + length);
    else text += String.fromCharCode(SURROGATE + bytes[i]!);
    i += length <= 4 ? length : 1;
  }
  return text;
}
