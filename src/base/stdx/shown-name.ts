/** Shows a key so that no other key looks the same, and reads what was shown back. */
import { decodeLossless, encodeLossless } from './lossless-text.ts';
import { hexEscapes, printable } from './safe-text.ts';

/** A backslash that could be read as part of an escape, white space at either end, and spaces that look like U+0020. */
const AMBIGUOUS = /\\(?=[\\*\s\p{C}]|x[0-9a-fA-F]{2})|^\s|\s$|(?![ \u3000])\p{Zs}/gu;
const ESCAPE = /\\x([0-9a-fA-F]{2})|\\([\\*])|\\/g;

export function shownName(name: string): string {
  return printable(name.replace(AMBIGUOUS, hexEscapes));
}

/** `write` gives the text for the character that an escape stands for. */
function unescaped(shown: string, write: (character: string) => string): string {
  const text = shown.replace(ESCAPE, (_, hex?: string, character?: string) =>
    write(hex === undefined ? (character ?? '\\') : decodeLossless(Uint8Array.of(Number.parseInt(hex, 16)))),
  );
  return decodeLossless(encodeLossless(text));
}

/** The inverse of {@link shownName}. */
export function nameOfShown(shown: string): string {
  return unescaped(shown, (character) => character);
}

/** The Wildcard pattern that finds a name as it is shown. */
export function patternOfShown(shown: string): string {
  return unescaped(shown, (character) => character.replace(/[\\*]/, '\\$&'));
}

/** The text before the first `*` of such a pattern, or after it if it begins with one. */
export function firstLiteralOf(shown: string): string {
  return nameOfShown(/(?:\\.?|[^*\\])+/s.exec(shown)?.[0] ?? '');
}

/** Folds case as Wildcard does, which keeps every position. */
export function asciiLowerCase(text: string): string {
  return text.replace(/[A-Z]+/g, (letters) => letters.toLowerCase());
}
