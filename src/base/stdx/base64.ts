/** Base64 with the standard alphabet (RFC 4648, section 4), padded, or raw: without padding. */
import type { ByteWriter } from './byte-writer.js';

const ALPHABET = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';

const VALUES = new Int8Array(128).fill(-1);
for (let i = 0; i < 64; i++) VALUES[ALPHABET.charCodeAt(i)] = i;

export function encodeRawBase64(bytes: Uint8Array): string {
  let out = '';
  let i = 0;
  for (; i + 2 < bytes.length; i += 3) {
    const bits = (bytes[i]! << 16) | (bytes[i + 1]! << 8) | bytes[i + 2]!;
    out +=
      ALPHABET[bits >> 18]! +
      ALPHABET[(bits >> 12) & 63]! +
      ALPHABET[(bits >> 6) & 63]! +
      ALPHABET[bits & 63]!;
  }
  const rest = bytes.length - i;
  if (rest === 0) return out;
  const bits = (bytes[i]! << 16) | ((rest === 2 ? bytes[i + 1]! : 0) << 8);
  out += ALPHABET[bits >> 18]! + ALPHABET[(bits >> 12) & 63]!;
  return rest === 2 ? out + ALPHABET[(bits >> 6) & 63]! : out;
}

export function encodeBase64(bytes: Uint8Array): string {
  const raw = encodeRawBase64(bytes);
  return raw.padEnd(Math.ceil(raw.length / 4) * 4, '=');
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
  if (text.length % 4 === 1) return undefined;
  const out = new Uint8Array(Math.floor((text.length * 3) / 4));
  let pending = 0;
  let bits = 0;
  let at = 0;
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    const value = code < 128 ? VALUES[code]! : -1;
    if (value < 0) return undefined;
    pending = ((pending << 6) | value) & 0xffff;
    bits += 6;
    if (bits < 8) continue;
    bits -= 8;
    out[at++] = (pending >> bits) & 255;
  }
  return out;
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
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (code >= 128 || VALUES[code]! < 0) return i;
  }
  return text.length;
}
