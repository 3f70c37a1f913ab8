/** Checks of arguments, for callers without types. */
import { invalidArgument } from '../errors.ts';

export interface ValueRule {
  /** Completes the sentence "NAME must be ...". */
  readonly expected: string;
  accepts(value: unknown): boolean;
}

export function rule(expected: string, accepts: (value: unknown) => boolean): ValueRule {
  return { expected, accepts };
}

/** Also true for arrays of another realm, such as Jest's sandbox. */
export function isBytes(value: unknown): value is Uint8Array {
  return value instanceof Uint8Array || Object.prototype.toString.call(value) === '[object Uint8Array]';
}

export function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}

/** Describes a wrong value without showing what may be secret. */
export function describe(value: unknown): string {
  if (value === undefined || value === null || typeof value === 'boolean') return String(value);
  if (typeof value === 'number' || typeof value === 'bigint') return `the ${typeof value} ${value}`;
  if (!isObject(value)) return `a ${typeof value}`;
  if (typeof value['then'] === 'function') return 'a promise (is an await missing?)';
  if (Array.isArray(value)) return 'an array';
  return isBytes(value) ? 'bytes' : 'an object';
}

export function checkValue(name: string, value: unknown, { expected, accepts }: ValueRule): void {
  if (!accepts(value)) throw invalidArgument(`${name} must be ${expected}, not ${describe(value)}`);
}

export function oneOf(...names: readonly string[]): ValueRule {
  const expected = `one of ${names.map((name) => `'${name}'`).join(', ')}`;
  return rule(expected, (value) => names.includes(value as string));
}

export const ANYTHING = rule('anything', () => true);
export const BOOLEAN = rule('true or false', (value) => typeof value === 'boolean' || value === null);
export const STRING = rule('a string', (value) => typeof value === 'string');
export const OBJECT = rule('an object', isObject);
export const FUNCTION = rule('a function', (value) => typeof value === 'function');
export const KEY = rule('a string or a Uint8Array', (value) => typeof value === 'string' || isBytes(value));
export const COUNT = rule(
  'a whole number of 0 or more',
  (value) => Number.isSafeInteger(value) && (value as number) >= 0,
);
export const LIMIT = rule(
  COUNT.expected,
  (value) => value === null || value === Number.POSITIVE_INFINITY || COUNT.accepts(value),
);
export const MILLISECONDS = rule(
  'a number of milliseconds',
  (value) => typeof value === 'number' && value >= 0,
);
/** Also as text, which is how it comes from an environment variable. */
export const SECONDS = rule(
  'a positive number of seconds',
  (value) =>
    (typeof value === 'number' || typeof value === 'string') && Number.isFinite(+value) && +value > 0,
);
export const SIGNAL = rule(
  'an AbortSignal',
  (value) => isObject(value) && typeof value['addEventListener'] === 'function',
);
export const LEASE = rule(
  'a lease or its id (a bigint)',
  (value) => typeof value === 'bigint' || (isObject(value) && typeof value['id'] === 'bigint'),
);
export const ID = rule('a bigint', (value) => typeof value === 'bigint');
