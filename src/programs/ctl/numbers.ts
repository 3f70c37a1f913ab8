/** Numbers in arguments, read and refused as Go does; ids in base 16. */
import { CommandError } from '../tool/command-error.ts';

const DIGITS = { 10: /^\d+$/, 16: /^[0-9a-fA-F]+$/ } as const;

/** The message is Go's error text. */
export class NumberError extends Error {
  override readonly name = 'NumberError';
}

export function parseInt64(text: string, base: 10 | 16 = 10): bigint {
  const [, sign, digits] = /^([+-]?)(.*)$/s.exec(text)!;
  const size = parseDigits('ParseInt', text, digits!, base);
  const value = sign === '-' ? -size : size;
  if (value !== BigInt.asIntN(64, value)) throw refusal('ParseInt', text, 'value out of range');
  return value;
}

export function parseUint64(text: string, base: 10 | 16 = 10): bigint {
  const value = parseDigits('ParseUint', text, text, base);
  if (value !== BigInt.asUintN(64, value)) throw refusal('ParseUint', text, 'value out of range');
  return value;
}

function parseDigits(parser: string, text: string, digits: string, base: 10 | 16): bigint {
  if (!DIGITS[base].test(digits)) throw refusal(parser, text, 'invalid syntax');
  return BigInt(base === 16 ? `0x${digits}` : digits);
}

function refusal(parser: string, text: string, reason: string): NumberError {
  return new NumberError(`strconv.${parser}: parsing ${JSON.stringify(text)}: ${reason}`);
}

/** The id of a lease, as it is printed. */
export function leaseHex(id: bigint): string {
  return BigInt.asUintN(64, id).toString(16).padStart(16, '0');
}

/** `what` names the argument in the error. */
export function parseLeaseId(text: string, what = 'lease ID arg'): bigint {
  return orRefuse(
    () => parseInt64(text, 16),
    (reason) => `bad ${what} (${reason}), expecting ID in Hex`,
  );
}

export function parseMemberId(text: string): bigint {
  return orRefuse(
    () => parseUint64(text, 16),
    (reason) => `bad member ID arg (${reason}), expecting ID in Hex`,
  );
}

/** A number that the command cannot do without. */
export function orRefuse<T>(parse: () => T, sentence: (reason: string) => string, exitCode = 128): T {
  try {
    return parse();
  } catch (error) {
    if (!(error instanceof NumberError)) throw error;
    throw new CommandError(sentence(error.message), exitCode);
  }
}
