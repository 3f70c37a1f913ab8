import { decodeUtf8 } from '../../../base/stdx/index.ts';
import { TEXT_CHARS_SHOWN } from '../limits.ts';

/** Bytes as a person reads them, cut if they are long. */
export function shownText(bytes: Uint8Array, start = 0, end: number = bytes.length): string {
  // Only the start of a long value is decoded. A character cut in two becomes a replacement character.
  const text = decodeUtf8(bytes, start, Math.min(end, start + 4 * TEXT_CHARS_SHOWN));
  return text.length > TEXT_CHARS_SHOWN ? `${text.slice(0, TEXT_CHARS_SHOWN)}…` : text;
}
