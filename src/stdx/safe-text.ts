/** Makes text from the cluster safe to show and to paste into a shell. */
import { encodeLossless } from './lossless-text.js';

/** Control characters, invisible formatting, and bytes that are not UTF-8. */
const UNSAFE = /[\p{Cc}\p{Cf}\p{Cs}\u2028\u2029]/gu;

function escaped(character: string): string {
  return [...encodeLossless(character)].map((byte) => `\\x${byte.toString(16).padStart(2, '0')}`).join('');
}

/** Writes unsafe characters as `\xNN`, so that they cannot act on a terminal or reorder a line. */
export function printable(text: string): string {
  return text.replace(UNSAFE, escaped);
}

/** Quotes one word for a shell. */
export function shellWord(text: string): string {
  if (/^[\w@%+=:,./-]+$/.test(text)) return text;
  if (printable(text) === text) return `'${text.replaceAll("'", "'\\''")}'`;
  return `$'${printable(text.replace(/['\\]/g, escaped))}'`;
}
