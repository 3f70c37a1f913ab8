/** Byte strings as Go prints them. */
import { rawBytes } from './raw-text.js';

const SHORT: Readonly<Record<string, string>> = {
  '\x07': '\\a',
  '\b': '\\b',
  '\f': '\\f',
  '\n': '\\n',
  '\r': '\\r',
  '\t': '\\t',
  '\v': '\\v',
  '\\': '\\\\',
  '"': '\\"',
};

/** Puts the value in double quotes, and escapes anything that is not printable text. */
export function goQuoted(value: Uint8Array | string): string {
  const bytes = Buffer.from(value as Uint8Array);
  let quoted = '"';
  for (let at = 0; at < bytes.length;) {
    const character = characterAt(bytes, at);
    if (character === undefined) {
      quoted += `\\x${hexByte(bytes[at]!)}`;
      at++;
    } else {
      quoted += escaped(character);
      at += Buffer.byteLength(character);
    }
  }
  return `${quoted}"`;
}

/** `\x66\x6f\x6f` */
export function hexEscaped(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => `\\x${hexByte(byte)}`).join('');
}

function characterAt(bytes: Buffer, at: number): string | undefined {
  const first = bytes[at]!;
  if (first < 0x80) return String.fromCharCode(first);
  const length = first >= 0xf0 ? 4 : first >= 0xe0 ? 3 : 2;
  const text = bytes.toString('utf8', at, at + length);
  return text.length <= 2 && Buffer.byteLength(text) === length && bytes.indexOf(text, at) === at
    ? text
    : undefined;
}

function escaped(character: string): string {
  const short = SHORT[character];
  if (short !== undefined) return short;
  // This pattern is kept inside the function, because V8 is slow to compile these classes on first use.
  if (/^[\p{L}\p{M}\p{N}\p{P}\p{S} ]$/u.test(character)) return character;
  const code = character.codePointAt(0)!;
  if (code < 0x80) return `\\x${hexByte(code)}`;
  return code < 0x10000
    ? `\\u${code.toString(16).padStart(4, '0')}`
    : `\\U${code.toString(16).padStart(8, '0')}`;
}

function hexByte(byte: number): string {
  return byte.toString(16).padStart(2, '0');
}

/** The text that a quoted one stands for, or undefined if it is malformed. `quoted` includes the quotes, double or back. */
export function goUnquoted(quoted: string): Uint8Array | undefined {
  if (quoted.startsWith('`')) return rawBytes(quoted.slice(1, -1));
  const parts: Uint8Array[] = [];
  const pattern =
    /\\(?:([abfnrtv\\"'])|x([0-9a-fA-F]{2})|([0-3][0-7]{2})|u([0-9a-fA-F]{4})|U([0-9a-fA-F]{8}))|([^\\"]+)/y;
  const body = quoted.slice(1, -1);
  while (pattern.lastIndex < body.length) {
    const match = pattern.exec(body);
    if (match === null) return undefined;
    const [, short, hex, octal, u4, u8, plain] = match;
    const code = Number.parseInt(u4 ?? u8 ?? '0', 16);
    if (code > 0x10ffff || (code >= 0xd800 && code <= 0xdfff)) return undefined;
    if (plain !== undefined) parts.push(rawBytes(plain));
    else if (short !== undefined) parts.push(Buffer.from(shortMeaning(short)));
    else if (hex !== undefined) parts.push(Buffer.from(hex, 'hex'));
    else if (octal !== undefined) parts.push(Uint8Array.of(Number.parseInt(octal, 8)));
    else parts.push(Buffer.from(String.fromCodePoint(code)));
  }
  return Buffer.concat(parts);
}

function shortMeaning(letter: string): string {
  const found = Object.entries(SHORT).find(([, short]) => short === `\\${letter}`);
  return found?.[0] ?? letter;
}
