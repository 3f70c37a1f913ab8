/** The JSON of etcd's peer request for a key hash, and of its response. */
import { decodeUtf8, encodeUtf8 } from '../../../base/stdx/index.ts';
import type { StateHash } from '../../../rpc/wire/index.ts';

function parsed(bytes: Uint8Array): Record<string, unknown> | undefined {
  try {
    const value: unknown = JSON.parse(decodeUtf8(bytes, 0, bytes.length));
    return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : undefined;
  } catch {
    return undefined;
  }
}

function integerOf(value: unknown): number | undefined {
  return typeof value === 'number' && Number.isSafeInteger(value) ? value : undefined;
}

export function hashRequest(revision: number): Uint8Array {
  return encodeUtf8(JSON.stringify({ revision }));
}

/** Returns the requested revision, where 0 means the current one. */
export function revisionAsked(bytes: Uint8Array): number | undefined {
  const request = parsed(bytes);
  const revision = integerOf(request?.['revision'] ?? 0);
  return request === undefined || revision === undefined || revision < 0 ? undefined : revision;
}

export function hashResponse({ revision, hash, compactRevision }: StateHash): string {
  return JSON.stringify({ header: { revision }, hash, compact_revision: compactRevision });
}

/** The response carries the member's current revision, which may be later than the requested one. */
export function hashOf(bytes: Uint8Array, revision: number): StateHash | undefined {
  const response = parsed(bytes);
  const hash = integerOf(response?.['hash'] ?? 0);
  const compactRevision = integerOf(response?.['compact_revision'] ?? 0);
  if (response === undefined || hash === undefined || compactRevision === undefined) return undefined;
  const hashed = revision || integerOf((response['header'] as { revision?: unknown } | null)?.revision);
  return hashed === undefined ? undefined : { revision: hashed, compactRevision, hash };
}
