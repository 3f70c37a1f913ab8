/** Makes text from the cluster safe to show and to paste into a shell. */
import { encodeLossless } from './lossless-text.ts';

/** Control characters, invisible formatting, and bytes that are not UTF-8. */
const UNSAFE = /[\p{Cc}\p{Cf}\p{Cs}\u2028\u2029]/gu;

/** Emoji that are joined by U+200D, and the three flags that are spelled with tags. */
const EMOJI =
  /\p{Extended_Pictographic}(?:[\ufe0f\u{1f3fb}-\u{1f3ff}]?\u200d\p{Extended_Pictographic})+|\u{1f3f4}\u{e0067}\u{e0062}(?:\u{e0065}\u{e006e}\u{e0067}|\u{e0073}\u{e0063}\u{e0074}|\u{e0077}\u{e006c}\u{e0073})\u{e007f}/u;
const EMOJI_OR_UNSAFE = new RegExp(`(${EMOJI.source})|${UNSAFE.source}`, 'gu');

/** Writes every byte as `\xNN`. */
export function hexEscapes(text: string): string {
  return [...encodeLossless(text)].map((byte) => `\\x${byte.toString(16).padStart(2, '0')}`).join('');
}

/** Writes unsafe characters as `\xNN`, so that they cannot act on a terminal or reorder a line. */
export function printable(text: string): string {
  return text.replace(EMOJI_OR_UNSAFE, (found, emoji?: string) => emoji ?? hexEscapes(found));
}

/** Quotes one word for a shell. */
export function shellWord(text: string): string {
  // zsh replaces a word that begins with `=` by the path of a program.
  if (/^(?!=)[\w@%+=:,./-]+$/.test(text)) return text;
  if (printable(text) === text) return `'${text.replaceAll("'", "'\\''")}'`;
  return `$'${printable(text.replace(/['\\]/g, hexEscapes))}'`;
}

/**
 * Quotes one word for any POSIX shell, or returns undefined if it would not arrive exactly: an argument cannot hold a zero
 * byte, and only on Linux does Node.js get at bytes that are not UTF-8.
 */
export function portableWord(text: string): string | undefined {
  if (/[\0\p{Cs}]/u.test(text)) return undefined;
  // A command substitution drops line feeds at its end, so those are written as they are.
  const body = text.replace(/\n+$/, '');
  const ending = body === text ? '' : `'${text.slice(body.length)}'`;
  if (body.search(UNSAFE) < 0)
    return (/^(?!=)[\w@%+=:,./-]+$/.test(body) ? body : `'${body.replaceAll("'", "'\\''")}'`) + ending;
  const octal = (character: string): string =>
    [...encodeLossless(character)].map((byte) => `\\${byte.toString(8).padStart(3, '0')}`).join('');
  return `"$(printf '${body.replace(/^-|[\\%'!]/g, octal).replace(UNSAFE, octal)}')"${ending}`;
}

/** A password ends at the last `@` of its word, because people do not escape it. A port before a comma is no password. The bounds keep the search linear. */
const URL_PASSWORD = /(:\/\/[^\s:/",[]{0,256}:)(?!\d+,)(?:[^\s"\\]|\\.){0,1024}@/g;

/** Replaces the password of each URL in a message. */
export function withoutPasswords(text: string): string {
  return text.includes('@') ? text.replace(URL_PASSWORD, '$1xxxxx@') : text;
}

/** Replaces the password of one address. Its end is known, so the password may contain any character. */
export function withoutPassword(address: string): string {
  return address.replace(/^((?:\w+:\/\/)?[^:/]*:)(?!\/\/).*@/s, '$1xxxxx@');
}

/**
 * True if a URL has a user name or a password, or is the rest of one that a comma has split. The path of a socket may
 * contain `@`, unless it begins like `user:password@`.
 */
export function hasCredentials(url: string): boolean {
  const path = /^\s*unixs?:(?:\/\/)?(.+)/s.exec(url)?.[1];
  return path === undefined ? url.includes('@') : /^[^/]*:.*@/s.test(path);
}

/** The same for a list of `URL` or `NAME=URL`. Check it before it is split, because an error would show the part before a comma. */
export function listHasCredentials(list: string): boolean {
  return list.split(',').some((item) => hasCredentials(item.replace(/^[^=]*=(?=\s*\w+:\/\/)/, '')));
}
