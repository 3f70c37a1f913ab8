/**
 * Messages as JSON in the shape that Go gives its structures, which etcdctl prints: names of the protocol, defaults left
 * out, ids as numbers of 64 bits. (The gateway's JSON is another one.)
 */
import { Kind, type MessageField, type MessageType } from '../../rpc/wire/index.ts';

export function messageJson<T>(type: MessageType<T>, value: T): string {
  let json = '';
  for (const part of messageJsonParts(type, value)) json += part;
  return json;
}

/** The JSON of a long list may not fit into one string. */
export function* messageJsonParts<T>(type: MessageType<T>, value: T): Generator<string> {
  const record = value as Record<string, unknown>;
  let before = '{';
  for (const field of type.fields) {
    const member = record[field.property];
    if (member === undefined || (field.oneof === undefined && isDefault(member))) continue;
    const name = `"${field.protoName}":`;
    if (field.repeated) {
      const items = member as readonly unknown[];
      for (const [i, item] of items.entries())
        yield (i === 0 ? `${before}${name}[` : ',') + valueJson(field, item);
      yield ']';
    } else {
      const json = name + valueJson(field, member);
      yield before + (field.oneof === undefined ? json : `"${capitalised(field.oneof)}":{${json}}`);
    }
    before = ',';
  }
  yield before === ',' ? '}' : '{}';
}

/** Keys that are written by hand around messages. */
export function objectJson(members: Readonly<Record<string, string | undefined>>): string {
  const written = Object.entries(members).filter(([, json]) => json !== undefined);
  return `{${written.map(([name, json]) => `${jsonText(name)}:${json}`).join(',')}}`;
}

export function arrayJson(items: readonly string[]): string {
  return `[${items.join(',')}]`;
}

/** Go escapes the characters that are special in HTML. */
export function jsonText(text: string): string {
  return JSON.stringify(text).replace(
    /[<>&\u2028\u2029]/g,
    (found) => `\\u${found.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

export function bytesJson(bytes: Uint8Array): string {
  return `"${bytes.toBase64()}"`;
}

function valueJson(field: MessageField, value: unknown): string {
  switch (field.kind) {
    case Kind.MESSAGE:
      return messageJson(field.message!() as MessageType<unknown>, value);
    case Kind.BYTES:
      return bytesJson(value as Uint8Array);
    case Kind.STRING:
      return jsonText(value as string);
    default:
      return String(value);
  }
}

function isDefault(value: unknown): boolean {
  if (value instanceof Uint8Array || Array.isArray(value)) return value.length === 0;
  return value === 0 || value === 0n || value === false || value === '';
}

function capitalised(word: string): string {
  return word[0]!.toUpperCase() + word.slice(1);
}
