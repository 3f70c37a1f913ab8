/**
 * Metadata values. Keys that end in `-bin` carry base64 (with or without padding); here their value is a string with
 * one character a byte.
 */
import { decodeLatin1, decodeRawBase64, encodeRawBase64 } from '../../../base/stdx/index.ts';
import type { HeaderField } from '../http2/hpack-table.ts';

export type Metadata = readonly (readonly [string, string])[];

export function isBinaryKey(name: string): boolean {
  return name.endsWith('-bin');
}

/** The first value under a (lower-case) name. */
export function findMetadata(fields: readonly HeaderField[], name: string): string | undefined {
  for (let i = 0; i < fields.length; i++) {
    const field = fields[i]!;
    if (field.name === name) return isBinaryKey(name) ? decodeBinary(field.value) : field.value;
  }
  return undefined;
}

/** Bytes as characters; undefined if the text is not base64. Of a comma-separated list the first element. */
export function decodeBinary(text: string): string | undefined {
  let end = text.indexOf(',');
  if (end < 0) end = text.length;
  while (end > 0 && text[end - 1] === '=') end--;
  const bytes = decodeRawBase64(text.slice(0, end));
  return bytes && decodeLatin1(bytes);
}

/** Base64 without padding of a string with one character a byte. */
export function encodeBinary(value: string): string {
  return encodeRawBase64(Uint8Array.from(value, (c) => c.charCodeAt(0)));
}
