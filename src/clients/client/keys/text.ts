/** UTF-8 of values, which may be long: the platform's codec is much faster there than one in JavaScript. */
import { encodeUtf8 } from '../../../base/stdx/index.js';

/** Up to here a loop is faster than a call into the platform. */
const SHORT_CHARS_MAX = 32;

const encoder = new TextEncoder();
// A mark at the beginning belongs to the text.
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

export function encodeText(text: string): Uint8Array {
  return text.length <= SHORT_CHARS_MAX ? encodeUtf8(text) : encoder.encode(text);
}

export function decodeText(bytes: Uint8Array): string {
  return decoder.decode(bytes);
}

/** True if each character is one byte, equal to its code. */
export function isAscii(text: string): boolean {
  for (let i = 0; i < text.length; i++) if (text.charCodeAt(i) > 127) return false;
  return true;
}
