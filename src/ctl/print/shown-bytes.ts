import { goQuoted } from '../../tool/go-text.js';

/** Keys and values for people: on one line, without control characters, and shortened to `bytesMax`. */
export function shownBytes(bytes: Uint8Array, bytesMax = Number.POSITIVE_INFINITY): string {
  const shown = goQuoted(bytes.subarray(0, bytesMax));
  return bytes.length > bytesMax ? `${shown}... (${bytes.length} bytes)` : shown;
}
