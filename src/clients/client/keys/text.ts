/**
 * UTF-8 of values, which may be long: the platform's codec is much faster there than one in JavaScript. As in keys, a byte
 * that is not UTF-8 stands in the string as a lone surrogate.
 */
import { decodeLossless, encodeLossless, isUtf8 } from '../../../base/stdx/index.ts';

const ESCAPED_BYTE = /[\udc80-\udcff]/u;

/** Up to here a loop is faster than a call into the platform. */
const SHORT_CHARS_MAX = 32;

const encoder = new TextEncoder();
// A mark at the beginning belongs to the text.
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

export function encodeText(text: string): Uint8Array {
  return text.length <= SHORT_CHARS_MAX || ESCAPED_BYTE.test(text)
    ? encodeLossless(text)
    : encoder.encode(text);
}

export function decodeText(bytes: Uint8Array): string {
  const text = decoder.decode(bytes);
  return text.includes('\ufffd') ? decodeLossless(bytes) : text;
}

/** JSON cannot represent bytes that are not UTF-8, so writing such a value back would change them. */
export function decodeJson(bytes: Uint8Array): unknown {
  const text = decoder.decode(bytes);
  if (text.includes('\ufffd') && !isUtf8(bytes))
    throw new SyntaxError('JSON must be UTF-8; read this value with the codec text or bytes');
  return JSON.parse(text);
}

/** True if each character is one byte, equal to its code. */
export function isAscii(text: string): boolean {
  for (let i = 0; i < text.length; i++) if (text.charCodeAt(i) > 127) return false;
  return true;
}
