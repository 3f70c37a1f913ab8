/**
 * The API's messages as callers of this package know them: fields by their names in the protocol, 64-bit numbers as text,
 * enumerations by name, bytes as buffers, and null for a message that is not there.
 */
import { Kind, type MessageCodec, type MessageField, type MessageType } from '../../../rpc/wire/index.ts';

type Rec = Record<string, unknown>;

function fieldsOf(codec: MessageCodec): readonly MessageField[] {
  return (codec as MessageType<unknown>).fields;
}

/** The codec's input, made of the caller's. Fields that are null or undefined are at their defaults. */
export function recordOf(type: MessageCodec, plain: unknown): Rec {
  const record: Rec = {};
  for (const field of fieldsOf(type)) {
    const value = (plain as Rec | undefined)?.[field.protoName];
    if (value === undefined || value === null) continue;
    record[field.property] = field.repeated
      ? (value as readonly unknown[]).map((element) => recordValue(field, element))
      : recordValue(field, value);
  }
  return record;
}

function recordValue(field: MessageField, value: unknown): unknown {
  switch (field.kind) {
    case Kind.BOOL:
      return Boolean(value);
    case Kind.INT64:
    case Kind.UINT64:
    case Kind.UINT32:
      return wholeNumber(field, value);
    case Kind.INT64_ID:
    case Kind.UINT64_ID:
      return BigInt(value as string | number);
    case Kind.ENUM:
      return enumNumber(field, value);
    case Kind.BYTES:
      // Text is base64, as everywhere where protobuf's bytes are written as text.
      return typeof value === 'string' ? Buffer.from(value, 'base64') : value;
    case Kind.MESSAGE:
      return recordOf(field.message!(), value);
    default:
      return String(value);
  }
}

function wholeNumber(field: MessageField, value: unknown): number {
  const number = Number(value);
  if (!Number.isInteger(number)) {
    throw new TypeError(`${field.protoName} must be a whole number, not ${JSON.stringify(value)}`);
  }
  return number;
}

function enumNumber(field: MessageField, value: unknown): number {
  if (typeof value === 'number') return value;
  const number = field.enumType?.values[String(value).toUpperCase()];
  if (number === undefined) throw new TypeError(`${field.protoName} cannot be ${JSON.stringify(value)}`);
  return number;
}

/** The caller's output, made of the codec's. */
export function plainOf(type: MessageCodec, record: unknown): Rec {
  const plain: Rec = {};
  for (const field of fieldsOf(type)) {
    const value = (record as Rec)[field.property];
    if (field.oneof !== undefined) {
      if (value === undefined) continue;
      plain[field.oneof] = field.protoName;
    }
    plain[field.protoName] = field.repeated
      ? (value as readonly unknown[]).map((element) => plainValue(field, element))
      : plainValue(field, value);
  }
  return plain;
}

function plainValue(field: MessageField, value: unknown): unknown {
  switch (field.kind) {
    case Kind.INT64:
    case Kind.UINT64:
    case Kind.INT64_ID:
    case Kind.UINT64_ID:
      return String(value);
    case Kind.ENUM:
      return enumName(field, value as number);
    case Kind.BYTES: {
      const { buffer, byteOffset, length } = value as Uint8Array;
      return Buffer.from(buffer as ArrayBuffer, byteOffset, length);
    }
    case Kind.MESSAGE:
      return value === undefined ? null : plainOf(field.message!(), value);
    default:
      return value;
  }
}

/** `Readwrite` for `READWRITE`; a number that has no name stays one. */
function enumName(field: MessageField, value: number): string | number {
  for (const [name, number] of Object.entries(field.enumType?.values ?? {})) {
    if (number === value) return name[0] + name.slice(1).toLowerCase();
  }
  return value;
}
