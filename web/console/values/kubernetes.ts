/**
 * Decodes the protobuf in which Kubernetes stores its built-in objects. `kubernetes-fields.txt` names the fields, and
 * scripts/kubernetes-fields.ts writes it. A field or a kind that it lacks is shown by its number.
 */
import {
  ByteReader,
  decodeLossless,
  decodeUtf8,
  isUtf8,
  MalformedError,
} from '../../../src/base/stdx/index.ts';
import { parseExactly } from './exact-json.ts';

const MAGIC_BYTES = 4;
const DEPTH_MAX = 40;
const [VARINT, LENGTH_DELIMITED] = [0, 2];

type Raw = bigint | Uint8Array;
type Fields = Record<string, unknown>;
type Table = ReadonlyMap<string, ReadonlyMap<number, readonly [name: string, type: string]>>;

function tableOf(text: string): Table {
  const entries = text.split('\n').map((line) => {
    const [name, ...fields] = line.split(' ');
    const parts = fields.map((field) => field.split(':'));
    return [
      name!,
      new Map(parts.map(([number, field, type]) => [Number(number), [field!, type!] as const])),
    ] as const;
  });
  return new Map(entries);
}

function rawFields(bytes: Uint8Array): [number, Raw][] {
  const fields: [number, Raw][] = [];
  for (const reader = new ByteReader(bytes); !reader.done;) {
    const tag = reader.tag();
    if ((tag & 7) === VARINT) fields.push([tag >>> 3, reader.varint64()]);
    else if ((tag & 7) === LENGTH_DELIMITED) fields.push([tag >>> 3, reader.bytes()]);
    else throw new MalformedError('Kubernetes uses no such wire type');
  }
  return fields;
}

function fieldOf(bytes: Raw | undefined, number: number): Raw | undefined {
  return bytes instanceof Uint8Array
    ? rawFields(bytes).findLast(([each]) => each === number)?.[1]
    : undefined;
}

function textOf(raw: Raw | undefined): string {
  return raw instanceof Uint8Array ? decodeLossless(raw) : '';
}

function timeOf(raw: Raw, digits: number): string | undefined {
  const seconds = fieldOf(raw, 1);
  if (seconds === undefined) return undefined;
  const fraction =
    digits === 0
      ? ''
      : `.${String(fieldOf(raw, 2) ?? 0)
          .padStart(9, '0')
          .slice(0, digits)}`;
  return `${new Date(Number(seconds) * 1000).toISOString().slice(0, 19)}${fraction}Z`;
}

function embeddedJson(raw: Raw): unknown {
  try {
    return parseExactly(textOf(fieldOf(raw, 1)));
  } catch {
    return guess(raw, 0);
  }
}

const SCALARS: Readonly<Record<string, (raw: Raw) => unknown>> = {
  s: textOf,
  b: (raw) => raw !== 0n,
  i: (raw) => raw,
  y: (raw) => (raw as Uint8Array).toBase64(),
  Time: (raw) => timeOf(raw, 0),
  MicroTime: (raw) => timeOf(raw, 6),
  Duration: (raw) => `${Number(fieldOf(raw, 1) ?? 0) / 1e9}s`,
  Quantity: (raw) => textOf(fieldOf(raw, 1)),
  IntOrString: (raw) => (fieldOf(raw, 1) === 1n ? textOf(fieldOf(raw, 3)) : fieldOf(raw, 2)),
  FieldsV1: embeddedJson,
  RawExtension: embeddedJson,
};

/** Without a type, bytes are shown as text if they are text, as a message if they parse as one, and else as base64. */
function guess(raw: Raw, depth: number): unknown {
  if (typeof raw === 'bigint') return raw;
  if (isUtf8(raw, 0, raw.length) && !/^\n|[^\P{Cc}\n\t]/u.test(decodeUtf8(raw))) return decodeUtf8(raw);
  try {
    if (depth < DEPTH_MAX) return new Decoder(new Map()).message(raw, undefined, depth + 1);
  } catch (error) {
    if (!(error instanceof MalformedError)) throw error;
  }
  return raw.toBase64();
}

class Decoder {
  readonly #table: Table;

  constructor(table: Table) {
    this.#table = table;
  }

  message(bytes: Uint8Array, fields: ReturnType<Table['get']>, depth: number): Fields {
    const result: Fields = {};
    for (const [number, raw] of rawFields(bytes)) {
      const [name, type] = fields?.get(number) ?? [`field ${number}`, undefined];
      if (type === undefined)
        result[name] = name in result ? [result[name], guess(raw, depth)].flat() : guess(raw, depth);
      else if (type.startsWith('[]'))
        ((result[name] ??= []) as unknown[]).push(this.#value(raw, type.slice(2), depth));
      else if (type.startsWith('{}')) {
        const value = this.#value(fieldOf(raw, 2) ?? new Uint8Array(), type.slice(2), depth);
        ((result[name] ??= new Map()) as Map<string, unknown>).set(textOf(fieldOf(raw, 1)), value);
      } else if (name === '') Object.assign(result, this.#value(raw, type, depth));
      // Go writes every field that is not a pointer, so an empty text says nothing.
      else if (!(raw instanceof Uint8Array && raw.length === 0 && type in SCALARS))
        result[name] = this.#value(raw, type, depth);
    }
    return result;
  }

  #value(raw: Raw, type: string, depth: number): unknown {
    if (type in SCALARS) return SCALARS[type]!(raw);
    if (typeof raw === 'bigint' || depth >= DEPTH_MAX) return guess(raw, depth);
    return this.message(raw, this.#table.get(type), depth + 1);
  }
}

/** `value` begins with `k8s\0`. Throws {@link MalformedError}. */
export function decodeKubernetes(value: Uint8Array, fieldTable: string): Fields {
  const envelope = value.subarray(MAGIC_BYTES);
  const [typeMeta, body] = [fieldOf(envelope, 1), fieldOf(envelope, 2)];
  const [apiVersion, kind] = [textOf(fieldOf(typeMeta, 1)), textOf(fieldOf(typeMeta, 2))];
  if (!(body instanceof Uint8Array)) throw new MalformedError('the envelope has no object');
  const table = tableOf(fieldTable);
  const group = apiVersion.includes('/')
    ? apiVersion.replace(/(\.authorization|\.apiserver)?\.k8s\.io\//, '/')
    : `core/${apiVersion}`;
  // Every kind has its metadata in the first field.
  const fields = table.get(`${group}.${kind}`) ?? new Map([[1, ['metadata', 'meta/v1.ObjectMeta'] as const]]);
  return { apiVersion, kind, ...new Decoder(table).message(body, fields, 0) };
}
