import { encodeLossless } from '../../stdx/index.js';

/** Escapes control characters and invalid UTF-8, so that text from the cluster cannot act on a terminal. */
export function printable(text: string): string {
  return text.replace(/[\p{Cc}\p{Cf}\p{Cs}\u2028\u2029]/gu, (character) =>
    [...encodeLossless(character)].map((byte) => `\\x${byte.toString(16).padStart(2, '0')}`).join(''),
  );
}
