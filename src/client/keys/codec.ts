/** How values are written and read. */
import { copyOf } from '../../stdx/index.js';
import { invalidArgument } from '../errors.js';
import { decodeText, encodeText } from './text.js';

/**
 * `In` is what is stored, `Out` what is read: they differ where a schema changes values. Both functions may throw, and
 * either may give a promise.
 */
export interface Codec<Out, In = Out> {
  encode(value: In): Uint8Array | string | Promise<Uint8Array | string>;
  decode(bytes: Uint8Array): Out | Promise<Out>;
}

export const text: Codec<string> = {
  encode: (value) => value,
  decode: (bytes) => decodeText(bytes),
};

export const bytes: Codec<Uint8Array> = {
  encode: (value) => value,
  // Without a copy, a small value would keep all that came with it.
  decode: (value) => copyOf(value),
};

/** JSON without a check of what it holds; for that, give a schema in the place of a codec. */
export function json<T>(): Codec<T> {
  return {
    encode: encodeJson,
    decode: (value) => JSON.parse(decodeText(value)) as T,
  };
}

function encodeJson(value: unknown): string {
  const encoded = JSON.stringify(value) as string | undefined;
  if (encoded === undefined) throw invalidArgument(`a ${typeof value} has no JSON`);
  return encoded;
}

/** The common interface of Zod, Valibot, ArkType and others (standardschema.dev). */
export interface StandardSchema<In, Out> {
  readonly '~standard': {
    readonly version: 1;
    readonly vendor: string;
    readonly validate: (value: unknown) => SchemaResult<Out> | Promise<SchemaResult<Out>>;
    readonly types?: { readonly input: In; readonly output: Out } | undefined;
  };
}

type SchemaResult<Out> =
  | { readonly value: Out; readonly issues?: undefined }
  | { readonly issues: readonly SchemaIssue[] };

interface SchemaIssue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

/** JSON that a schema checks, both when it is written and when it is read. */
export function fromSchema<In, Out>(schema: StandardSchema<In, Out>): Codec<Out, In> {
  const { validate } = schema['~standard'];
  return {
    encode(value) {
      const result = validate(value);
      if (!isPromise(result)) return encodeJson(checked(result) && value);
      return result.then((later) => encodeJson(checked(later) && value));
    },
    decode(stored) {
      const result = validate(JSON.parse(decodeText(stored)));
      return isPromise(result) ? result.then((later) => checked(later).value) : checked(result).value;
    },
  };
}

function checked<Out>(result: SchemaResult<Out>): { readonly value: Out } {
  if (result.issues === undefined) return result;
  throw invalidArgument(result.issues.map(issueText).join('; '));
}

function issueText({ message, path }: SchemaIssue): string {
  const keys = (path ?? []).map((part) => String(typeof part === 'object' ? part.key : part));
  return keys.length === 0 ? message : `${keys.join('.')}: ${message}`;
}

/** A codec, or a schema of which one is made. */
export type CodecLike<Out, In = Out> = Codec<Out, In> | StandardSchema<In, Out>;

export function codecOf<Out, In>(given: CodecLike<Out, In>): Codec<Out, In> {
  return '~standard' in given ? fromSchema(given) : given;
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
  if (typeof encoded === 'string' || encoded instanceof Uint8Array) return encoded;
  throw invalidArgument(`want text or bytes, not a ${typeof encoded}`);
}

/** {@link encodeValue} for what cannot wait. */
export function encodeNow<In>(codec: Codec<unknown, In>, value: In): Uint8Array {
  const encoded = encodeValue(codec, value);
  if (isPromise(encoded)) throw invalidArgument('a codec that gives promises cannot be used here');
  return encoded;
}
