/** Byte strings as Go prints them. */
import { isUtf8 } from 'node:buffer';
import { rawBytes, rawText } from './raw-text.ts';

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
  const text = typeof value === 'string' ? value.toWellFormed() : textOf(value);
  // This matches all but printable ASCII, and the quote and the backslash.
  return `"${text.replace(/[^ !#-[\]-~]/gu, escaped)}"`;
}

const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

const textOf = (bytes: Uint8Array): string => (isUtf8(bytes) ? decoder.decode(bytes) : rawText(bytes));

const HEX_DIGITS = Buffer.from('0123456789abcdef');

/** `\x66\x6f\x6f`, in ASCII. */
export function hexEscaped(bytes: Uint8Array): Buffer {
  const out = Buffer.allocUnsafe(4 * bytes.length);
  for (let i = 0, at = 0; i < bytes.length; i++) {
    out[at++] = 0x5c;
    out[at++] = 0x78;
    out[at++] = HEX_DIGITS[bytes[i]! >> 4]!;
    out[at++] = HEX_DIGITS[bytes[i]! & 15]!;
  }
  return out;
}

function escaped(character: string): string {
  const short = SHORT[character];
  if (short !== undefined) return short;
  const code = character.codePointAt(0)!;
  // A lone surrogate stands for a byte that is not UTF-8.
  if (code < 0x80 || (code >= 0xdc80 && code <= 0xdcff)) return `\\x${hexByte(code & 0xff)}`;
  // This pattern is kept inside the function, because V8 is slow to compile these classes on first use.
  if (/^[\p{L}\p{M}\p{N}\p{P}\p{S} ]$/u.test(character)) return character;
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
