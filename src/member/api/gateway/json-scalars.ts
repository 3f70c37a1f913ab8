/** The JSON forms of the values that are not messages, as etcd's gateway reads them. */
import { ByteWriter } from '../../../base/stdx/index.ts';
import { Kind, type MessageField } from '../../../rpc/wire/index.ts';
import { quotedIntegerOf } from './json-number.ts';
import { type JsonTokens, Token } from './json-tokens.ts';

/** Marks a value that is ignored, namely an unknown enum name. */
export const IGNORED = Symbol('ignored');

const INT64_MIN = -(2n ** 63n);
const INT64_MAX = 2n ** 63n - 1n;
const UINT64_MAX = 2n ** 64n - 1n;
const UINT32_MAX = 2n ** 32n - 1n;
const INT32_MIN = -(2n ** 31n);
const INT32_MAX = 2n ** 31n - 1n;

/** Undefined if the token cannot be the field's value. A string stays in UTF-8. Bytes are valid until the next call. */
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

/** Every JavaScript runtime has it, but the language's own types do not. */
declare const TextDecoder: new (
  encoding: string,
  options: { ignoreBOM: boolean },
) => { decode(bytes: Uint8Array): string };

const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
const KEPT_SCRATCH_BYTES = 256 * 1024;
const scratch = new ByteWriter();

/**
 * Accepts either base64 alphabet, with or without padding, and skips line ends. As in Go, the text's length with the line ends
 * decides whether it must be padded.
 */
function bytesOf(content: Uint8Array): Uint8Array | undefined {
  const text = decoder.decode(content).replaceAll('\n', '').replaceAll('\r', '');
  const alphabet = text.includes('-') || text.includes('_') ? 'base64url' : 'base64';
  scratch.resetWithin(KEPT_SCRATCH_BYTES);
  scratch.reserve(text.length);
  try {
    scratch.len = scratch.buf.setFromBase64(text, { alphabet }).written;
  } catch {
    return undefined;
  }
  // The decoder also skips spaces, and does not insist on the padding.
  const digits = Math.ceil((scratch.len * 4) / 3);
  const padding = content.length % 4 === 0 ? -digits & 3 : 0;
  const isExact = text.length === digits + padding && (padding === 0 || text.endsWith('='));
  return isExact ? scratch.view() : undefined;
}
