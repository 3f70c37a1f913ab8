/** Base64 with the standard alphabet (RFC 4648, section 4), padded, or raw: without padding. */
import type { ByteWriter } from './byte-writer.ts';

const ALPHABET = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';

const FOREIGN = /[^A-Za-z0-9+/]/;

export function encodeRawBase64(bytes: Uint8Array): string {
  return bytes.toBase64({ omitPadding: true });
}

const CODES = Uint8Array.from(ALPHABET, (letter) => letter.charCodeAt(0));
const PADDING = 0x3d;

/** Appends `bytes[start, end)` as padded base64. */
export function writeBase64(out: ByteWriter, bytes: Uint8Array, start: number, end: number): void {
  out.reserve(Math.ceil((end - start) / 3) * 4);
  const { buf } = out;
  let at = out.len;
  let i = start;
  for (; i + 2 < end; i += 3, at += 4) {
    const bits = (bytes[i]! << 16) | (bytes[i + 1]! << 8) | bytes[i + 2]!;
    buf[at] = CODES[bits >> 18]!;
    buf[at + 1] = CODES[(bits >> 12) & 63]!;
    buf[at + 2] = CODES[(bits >> 6) & 63]!;
    buf[at + 3] = CODES[bits & 63]!;
  }
  out.len = at;
  if (i === end) return;
  const hasTwo = i + 1 < end;
  const bits = (bytes[i]! << 16) | (hasTwo ? bytes[i + 1]! << 8 : 0);
  out.byte(CODES[bits >> 18]!);
  out.byte(CODES[(bits >> 12) & 63]!);
  out.byte(hasTwo ? CODES[(bits >> 6) & 63]! : PADDING);
  out.byte(PADDING);
}

/** Returns undefined if the text is not base64 or has padding. */
export function decodeRawBase64(text: string): Uint8Array | undefined {
  // The decoder would skip white space, and accept padding.
  return text.length % 4 === 1 || FOREIGN.test(text) ? undefined : Uint8Array.fromBase64(text);
}

/** Undefined if the text is not base64, or lacks its padding. Line ends are skipped, as many decoders do. */
export function decodeBase64(text: string): Uint8Array | undefined {
  const clean = text.replace(/[\r\n]/g, '');
  if (clean.length % 4 !== 0) return undefined;
  const padding = clean.endsWith('==') ? 2 : clean.endsWith('=') ? 1 : 0;
  return decodeRawBase64(clean.slice(0, clean.length - padding));
}

/** Where a text that {@link decodeRawBase64} refuses goes wrong. */
export function badBase64At(text: string): number {
  return FOREIGN.exec(text)?.index ?? text.length;
}
