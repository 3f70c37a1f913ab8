/**
 * Converts arbitrary bytes to a unique string and back. A byte that is not UTF-8 becomes a lone surrogate,
 * U+DC80 to U+DCFF, which decoded text never contains (as in Python's PEP 383).
 */
import { decodeText, encodeText } from './utf8.ts';

export function encodeLossless(text: string): Uint8Array {
  return encodeText(text, true);
}

export function decodeLossless(bytes: Uint8Array, start = 0, end = bytes.length): string {
  return decodeText(bytes, start, end, true);
}
