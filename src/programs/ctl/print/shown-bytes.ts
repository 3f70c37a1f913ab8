import { goQuoted } from '../../tool/go-text.ts';

/** Keys and values for people: on one line, without control characters, and shortened to `bytesMax`. */
export function shownBytes(bytes: Uint8Array, bytesMax = Number.POSITIVE_INFINITY): string {
  const shown = goQuoted(bytes.subarray(0, bytesMax));
  return bytes.length > bytesMax ? `${shown}... (${bytes.length} bytes)` : shown;
}

/** An old and a new value. If their difference lies beyond `bytesMax`, both are shown from shortly before it. */
export function shownChange(before: Uint8Array, after: Uint8Array, bytesMax: number): string {
  let same = 0;
  while (same < before.length && before[same] === after[same]) same++;
  const isEqual = same === before.length && same === after.length;
  let start = isEqual || same < bytesMax ? 0 : same - Math.floor(bytesMax / 2);
  // A cut inside a UTF-8 character would show the rest of it as escapes.
  while (start > 0 && start < same && (before[start]! & 0xc0) === 0x80) start++;
  const shown = (bytes: Uint8Array): string => {
    if (start === 0) return shownBytes(bytes, bytesMax);
    const part = goQuoted(bytes.subarray(start, start + bytesMax));
    return `...${part}${start + bytesMax < bytes.length ? '...' : ''} (${bytes.length} bytes)`;
  };
  return `${shown(before)} -> ${shown(after)}`;
}
