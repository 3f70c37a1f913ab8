/**
 * Messages as JSON in the shape that Go gives its structures, which etcdctl prints: names of the protocol, defaults left
 * out, ids as numbers of 64 bits. (The gateway's JSON is another one.)
 */
import { Kind, type MessageField, type MessageType } from '../../rpc/wire/index.js';

export function messageJson<T>(type: MessageType<T>, value: T): string {
  const record = value as Record<string, unknown>;
  const members: string[] = [];
  for (const field of type.fields) {
    const member = record[field.property];
    if (member === undefined || (field.oneof === undefined && isDefault(member))) continue;
    const json = `${jsonText(field.protoName)}:${fieldJson(field, member)}`;
    members.push(field.oneof === undefined ? json : `${jsonText(capitalised(field.oneof))}:{${json}}`);
  }
  return `{${members.join(',')}}`;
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
  return `"${Buffer.from(bytes).toString('base64')}"`;
}

function fieldJson(field: MessageField, value: unknown): string {
  if (!field.repeated) return valueJson(field, value);
  return arrayJson((value as readonly unknown[]).map((item) => valueJson(field, item)));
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
