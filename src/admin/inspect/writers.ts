/** Finds the most written prefixes from the latest changes. */

import { decodeLossless } from '../../base/stdx/index.ts';
import type { CallOptions } from '../../clients/client/index.ts';
import type { Inspector } from './inspector.ts';

const ZERO = Uint8Array.of(0);
const REVISIONS_SAMPLED = 500;
const CHANGES_SAMPLED_PER_REVISION = 8;

export interface Writers {
  /** The revision to pass as `after` the next time. */
  readonly revision: number;
  /** The estimated number of changes below each prefix. It is exact for up to 500 small revisions. */
  readonly changes: ReadonlyMap<string, number>;
  /** The known users of those changes. */
  readonly users: ReadonlyMap<string, ReadonlySet<string>>;
}

/** Counts the changes since revision `after`. With `after` 0 it only learns the current revision. */
export async function writersSince(
  inspector: Inspector,
  after: number,
  depth: number,
  options: CallOptions & { readonly serializable?: boolean } = {},
): Promise<Writers> {
  const { serializable = true, ...callOptions } = options;
  const request = {
    key: ZERO,
    rangeEnd: ZERO,
    limit: REVISIONS_SAMPLED,
    changesLimit: CHANGES_SAMPLED_PER_REVISION,
  };
  const { header, revisions, next } = await inspector.history(
    { ...request, after: after || Number.MAX_SAFE_INTEGER - 1, serializable },
    callOptions,
  );
  const revision = Math.max(after, revisions[0]?.revision ?? header?.revision ?? 0);
  const scale = next === 0 ? 1 : (revision - after) / Math.max(1, revision - next + 1);
  const counts = new Map<string, number>();
  const users = new Map<string, Set<string>>();
  for (const { puts, deletes, changes, user } of revisions) {
    for (const { key } of changes) {
      const prefix = prefixOf(decodeLossless(key), depth);
      counts.set(prefix, (counts.get(prefix) ?? 0) + (scale * (puts + deletes)) / changes.length);
      if (user !== '') users.set(prefix, (users.get(prefix) ?? new Set<string>()).add(user));
    }
  }
  return { revision, changes: counts, users };
}

/** `/registry/pods/` of `/registry/pods/default/web`; a key without slashes ends before its first digit. */
export function prefixOf(key: string, depth: number): string {
  // A slash among random bytes, as `check perf` writes them, divides nothing.
  const text = key.replace(/(?<=\/)[^/]*[\p{Cc}\p{Cs}\ufffd].*/su, '');
  const parts = text.split('/');
  const first = parts[0] === '' ? 1 : 0;
  const end = Math.min(first + depth, parts.length - 1);
  if (end > first) return `${parts.slice(0, end).join('/')}/`;
  return key.replace(/^(\D+)\d.*$/s, '$1');
}
