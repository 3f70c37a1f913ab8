/** How values are written and read. */
import { copyOf } from '../../../base/stdx/index.ts';
import { checkValue, describe, FUNCTION, isBytes, rule } from '../checks/values.ts';
import { invalidArgument } from '../errors.ts';
import { decodeJson, decodeText, encodeText } from './text.ts';

/**
 * Converts values to bytes and back. `In` is the type that is written and `Out` the type that is read; they differ if a schema
 * transforms values. Both functions may throw, and both may return a promise.
 */
export interface Codec<Out, In = Out> {
  encode(value: In): Uint8Array | string | Promise<Uint8Array | string>;
  decode(bytes: Uint8Array): Out | Promise<Out>;
}

/**
 * Values are UTF-8 strings. This is the client's default. A byte that is not UTF-8 is read as a lone surrogate (U+DC80 to
 * U+DCFF), and is written back as that byte.
 */
export const text: Codec<string> = {
  encode: (value) => value,
  decode: (bytes) => decodeText(bytes),
};

/** Values are bytes. */
export const bytes: Codec<Uint8Array> = {
  encode: (value) => value,
  // Without a copy, a small value would keep the whole response in memory.
  decode: (value) => copyOf(value),
};

/** Values are JSON, and are not validated. To validate them, pass a schema instead of this codec. */
export function json<T>(): Codec<T> {
  return {
    encode: encodeJson,
    decode: (value) => decodeJson(value) as T,
  };
}

function encodeJson(value: unknown): string {
  let encoded: string | undefined;
  try {
    encoded = JSON.stringify(value);
  } catch (error) {
    throw invalidArgument(`the value cannot be stored as JSON: ${(error as Error).message}`, error);
  }
  if (encoded === undefined) throw invalidArgument(`${describe(value)} cannot be stored as JSON`);
  return encoded;
}

/** The interface that Zod, Valibot, ArkType and other validators share (standardschema.dev). */
export interface StandardSchema<In, Out> {
  readonly '~standard': {
    readonly version: 1;
    readonly vendor: string;
    readonly validate: (value: unknown) => SchemaResult<Out> | Promise<SchemaResult<Out>>;
    readonly types?: { readonly input: In; readonly output: Out } | undefined;
  };
}

type SchemaResult<Out> =
  { readonly value: Out; readonly issues?: undefined } | { readonly issues: readonly SchemaIssue[] };

interface SchemaIssue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

/**
 * Values are JSON, and the schema validates them when they are written and when they are read. A write is rejected if the schema
 * would not accept the value's JSON, as with a `Date` or `Infinity`.
 */
export function fromSchema<In, Out>(schema: StandardSchema<In, Out>): Codec<Out, In> {
  checkValue('the schema', schema, SCHEMA);
  const { validate } = schema['~standard'];
  return {
    encode: (value) =>
      andThen(validate(value), (result) => {
        checked(result);
        const encoded = encodeJson(value);
        return andThen(validate(JSON.parse(encoded)), (stored) => {
          checked(stored, 'the value could not be read back, because JSON changes it: ');
          return encoded;
        });
      }),
    decode: (stored) => andThen(validate(decodeJson(stored)), (result) => checked(result).value),
  };
}

/** Stays synchronous if `value` is. */
function andThen<T, R>(value: T | Promise<T>, next: (value: T) => R | Promise<R>): R | Promise<R> {
  return isPromise(value) ? value.then(next) : next(value);
}

function checked<Out>(result: SchemaResult<Out>, context = ''): { readonly value: Out } {
  if (result.issues === undefined) return result;
  throw invalidArgument(context + result.issues.map(issueText).join('; '));
}

function issueText({ message, path }: SchemaIssue): string {
  const keys = (path ?? []).map((part) => String(typeof part === 'object' ? part.key : part));
  return keys.length === 0 ? message : `${keys.join('.')}: ${message}`;
}

// ArkType's schemas are functions.
const SCHEMA = rule('a Standard Schema', (value) => '~standard' in Object(value));
const CODEC = rule(
  'a schema, or an object with the functions encode and decode',
  (value) => FUNCTION.accepts(Object(value).encode) || FUNCTION.accepts(Object(value).decode),
);

/** A codec, or a schema to make one from. */
export type CodecLike<Out, In = Out> = Codec<Out, In> | StandardSchema<In, Out>;

export function codecOf<Out, In>(given: CodecLike<Out, In>): Codec<Out, In> {
  if (SCHEMA.accepts(given)) return fromSchema(given as StandardSchema<In, Out>);
  if ((given as unknown) === json) throw invalidArgument('json is a function: write json() to get the codec');
  checkValue('the codec', given, CODEC);
  return given as Codec<Out, In>;
}

export function isPromise<T>(value: T | Promise<T>): value is Promise<T> {
  return typeof (value as { then?: unknown } | undefined)?.then === 'function';
}

/** A value as it is stored. */
export function encodeValue<In>(codec: Codec<unknown, In>, value: In): Uint8Array | Promise<Uint8Array> {
  const encoded = codec.encode(value);
  return isPromise(encoded) ? encoded.then(bytesOf) : bytesOf(encoded);
}

/** A codec's output, as bytes. */
export function bytesOf(encoded: Uint8Array | string): Uint8Array {
  const checked = checkedValue(encoded);
  return typeof checked === 'string' ? encodeText(checked) : checked;
}

/** Users without types may give anything. */
export function checkedValue(encoded: Uint8Array | string): Uint8Array | string {
  if (typeof encoded === 'string' || isBytes(encoded)) return encoded;
  throw invalidArgument(
    `the value must be a string or a Uint8Array, not ${describe(encoded)}; other types need a codec, such as json()`,
  );
}

/** {@link encodeValue} for what cannot wait. */
export function encodeNow<In>(codec: Codec<unknown, In>, value: In): Uint8Array {
  const encoded = encodeValue(codec, value);
  if (!isPromise(encoded)) return encoded;
  encoded.catch(() => {});
  throw invalidArgument('txn cannot use a codec or schema that returns promises; use transaction instead');
}
