/** The JSON forms of the values that are not messages, as etcd's gateway reads them. */
import { allocateBytes } from '../../../base/stdx/index.js';
import { Kind, type MessageField } from '../../../rpc/wire/index.js';
import { quotedIntegerOf } from './json-number.js';
import { type JsonTokens, Token } from './json-tokens.js';

/** Marks a value that is ignored, namely an unknown enum name. */
export const IGNORED = Symbol('ignored');

const INT64_MIN = -(2n ** 63n);
const INT64_MAX = 2n ** 63n - 1n;
const UINT64_MAX = 2n ** 64n - 1n;
const UINT32_MAX = 2n ** 32n - 1n;
const INT32_MIN = -(2n ** 31n);
const INT32_MAX = 2n ** 31n - 1n;

/** Undefined if the token cannot be the field's value. A string stays in UTF-8. */
export function scalarOf(tokens: JsonTokens, token: Token, field: MessageField): unknown {
  switch (field.kind) {
    case Kind.BOOL:
      return token === Token.TRUE ? true : token === Token.FALSE ? false : undefined;
    case Kind.INT64:
      return numberOf(within(integerToken(tokens, token), INT64_MIN, INT64_MAX));
    case Kind.UINT64:
      return numberOf(within(integerToken(tokens, token), 0n, UINT64_MAX));
    case Kind.INT64_ID:
      return within(integerToken(tokens, token), INT64_MIN, INT64_MAX);
    case Kind.UINT64_ID:
      return within(integerToken(tokens, token), 0n, UINT64_MAX);
    case Kind.UINT32:
      return numberOf(within(integerToken(tokens, token), 0n, UINT32_MAX));
    case Kind.ENUM:
      return enumOf(tokens, token, field);
    case Kind.BYTES:
      return token === Token.STRING ? bytesOf(tokens.content()) : undefined;
    case Kind.STRING:
      return token === Token.STRING ? tokens.content() : undefined;
    default:
      return undefined;
  }
}

function integerToken(tokens: JsonTokens, token: Token): bigint | undefined {
  if (token === Token.NUMBER) return tokens.integer();
  return token === Token.STRING ? quotedIntegerOf(tokens.content()) : undefined;
}

function within(value: bigint | undefined, least: bigint, greatest: bigint): bigint | undefined {
  return value === undefined || value < least || value > greatest ? undefined : value;
}

function numberOf(value: bigint | undefined): number | undefined {
  return value === undefined ? undefined : Number(value);
}

function enumOf(tokens: JsonTokens, token: Token, field: MessageField): unknown {
  if (token === Token.NUMBER) return numberOf(within(tokens.integer(), INT32_MIN, INT32_MAX));
  if (token !== Token.STRING) return undefined;
  const { values } = field.enumType!;
  const name = tokens.name();
  return name !== undefined && Object.hasOwn(values, name) ? values[name] : IGNORED;
}

const Base64 = { STANDARD: 64, URL: 128, PADDING: 256, LINE_END: 512, INVALID: 1024 } as const;

/** The value of each character, with the flags above. */
const BASE64 = new Uint16Array(256).fill(Base64.INVALID);
for (const [value, letter] of [...'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789'].entries())
  BASE64[letter.charCodeAt(0)] = value;
for (const [letter, value] of Object.entries({
  '+': 62 | Base64.STANDARD,
  '/': 63 | Base64.STANDARD,
  '-': 62 | Base64.URL,
  _: 63 | Base64.URL,
  '=': Base64.PADDING,
  '\r': Base64.LINE_END,
  '\n': Base64.LINE_END,
}))
  BASE64[letter.charCodeAt(0)] = value;

/**
 * Accepts either base64 alphabet, with or without padding, and skips line ends. As in Go, the text's length with the line ends
 * decides whether it must be padded.
 */
function bytesOf(text: Uint8Array): Uint8Array | undefined {
  const out = allocateBytes(Math.floor((text.length * 3) / 4));
  let [length, digits, padding, flags, pending] = [0, 0, 0, 0, 0];
  // The usual groups of four digits are decoded whole.
  for (; digits + 4 <= text.length; digits += 4) {
    const a = BASE64[text[digits]!]!;
    const b = BASE64[text[digits + 1]!]!;
    const c = BASE64[text[digits + 2]!]!;
    const d = BASE64[text[digits + 3]!]!;
    if ((a | b | c | d) >= Base64.PADDING) break;
    flags |= a | b | c | d;
    const bits = ((a & 63) << 18) | ((b & 63) << 12) | ((c & 63) << 6) | (d & 63);
    out[length++] = bits >> 16;
    out[length++] = bits >> 8;
    out[length++] = bits;
  }
  for (let i = digits; i < text.length; i++) {
    const value = BASE64[text[i]!]!;
    if (value === Base64.LINE_END) continue;
    if (value === Base64.PADDING) padding++;
    else if (value === Base64.INVALID || padding > 0) return undefined;
    else {
      flags |= value;
      pending = (pending << 6) | (value & 63);
      const place = digits++ & 3;
      if (place > 0) out[length++] = pending >> (6 - 2 * place);
    }
  }
  const isMixed = (flags & Base64.STANDARD) !== 0 && (flags & Base64.URL) !== 0;
  const wantedPadding = text.length % 4 === 0 ? -digits & 3 : 0;
  return isMixed || digits % 4 === 1 || padding !== wantedPadding ? undefined : out.subarray(0, length);
}
