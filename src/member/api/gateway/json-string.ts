const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const SPACE = 0x20;
/** A view of words pays off only after so many bytes. */
const BYTES_BEFORE_WORDS = 64;

const isPlain = (c: number): boolean => c >= SPACE && c < 0x80 && c !== QUOTE && c !== BACKSLASH;

/** Skips the ASCII characters that stand for themselves in a JSON string, and returns the position of the first other byte. */
export function plainEnd(bytes: Uint8Array, start: number, end: number): number {
  let at = start;
  for (const wordsFrom = start + BYTES_BEFORE_WORDS; at < end && isPlain(bytes[at]!); at++)
    if (at === wordsFrom) at = plainWordsEnd(bytes, at + 1, end) - 1;
  return at;
}

/** Tests four bytes at a time. A subtraction sets the high bit of a byte that is less than what is subtracted. */
function plainWordsEnd(bytes: Uint8Array, start: number, end: number): number {
  const words = new DataView(bytes.buffer, bytes.byteOffset, end);
  let at = start;
  for (; at + 4 <= end; at += 4) {
    const word = words.getInt32(at, true);
    const controls = (word - 0x20202020) | 0;
    const quotes = ((word ^ 0x22222222) - 0x01010101) | 0;
    const backslashes = ((word ^ 0x5c5c5c5c) - 0x01010101) | 0;
    if (((word | controls | quotes | backslashes) & 0x80808080) !== 0) break;
  }
  return at;
}
