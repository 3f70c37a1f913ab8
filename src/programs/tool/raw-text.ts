/** Keys and values are any bytes, and words of a command line are strings. */
import { readFileSync } from 'node:fs';
import { decodeLossless, encodeLossless } from '../../base/stdx/index.ts';

export const rawText = (bytes: Uint8Array): string => decodeLossless(bytes);

export const rawBytes = (text: string): Buffer => Buffer.from(encodeLossless(text));

/**
 * Returns the program's arguments. Node.js replaces invalid UTF-8 with U+FFFD, but Linux still has the
 * original bytes.
 */
export function rawArguments(): string[] {
  const decoded = process.argv.slice(2);
  if (!decoded.some((word) => word.includes('\ufffd'))) return decoded;
  let line: string;
  try {
    line = readFileSync('/proc/self/cmdline', 'latin1');
  } catch {
    return decoded;
  }
  const words = line
    .split('\0')
    .slice(-1 - decoded.length, -1)
    .map((word) => Buffer.from(word, 'latin1'));
  // Setting the process title overwrites the original arguments.
  return decoded.every((word, i) => words[i]?.toString() === word) ? words.map(rawText) : decoded;
}
