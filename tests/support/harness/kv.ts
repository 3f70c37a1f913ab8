/** The few calls that most tests need, on text keys, each failing loudly unless it succeeds. */
import { decode, encode, type Message } from './proto-codec.ts';
import type { RawClient, UnaryResponse } from './raw-client.ts';

const KV = '/etcdserverpb.KV';

/** Calls a method and decodes its response; throws on any status but OK. */
export async function call(
  client: RawClient,
  method: string,
  type: string,
  request: Message,
): Promise<Record<string, Message[string]>> {
  const response = await client.unary(`${KV}/${method}`, encode(`${type}Request`, request));
  if (response.code !== 0) throw new Error(`${method}: code ${response.code} ${response.message}`);
  return decode(`${type}Response`, response.body!);
}

/** Puts and gives back the new revision. */
export async function put(client: RawClient, key: string, value: string | Uint8Array): Promise<number> {
  const response = await call(client, 'Put', 'Put', { key: Buffer.from(key), value: Buffer.from(value) });
  return revisionOf(response);
}

/** The value at the present or at an old revision; undefined if there is none. */
export async function get(client: RawClient, key: string, revision = 0): Promise<string | undefined> {
  const response = await call(client, 'Range', 'Range', { key: Buffer.from(key), revision });
  const [kv] = (response['kvs'] ?? []) as Message[];
  if (kv === undefined) return undefined;
  return kv['value'] === undefined ? '' : String(kv['value']);
}

export async function remove(client: RawClient, key: string): Promise<number> {
  return revisionOf(await call(client, 'DeleteRange', 'DeleteRange', { key: Buffer.from(key) }));
}

export async function revisionNow(client: RawClient): Promise<number> {
  return revisionOf(await call(client, 'Range', 'Range', { key: Buffer.from('?') }));
}

export function revisionOf(response: Message): number {
  return Number((response['header'] as Message)['revision']);
}

/** Code and message of a call that may fail. */
export async function outcome(
  client: RawClient,
  method: string,
  type: string,
  request: Message,
): Promise<string> {
  const response: UnaryResponse = await client.unary(`${KV}/${method}`, encode(`${type}Request`, request));
  return response.code === 0 ? 'OK' : `${response.code} ${response.message}`;
}
