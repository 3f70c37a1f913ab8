/** Gives the keys of a file another prefix. */
import type { FileEntry } from './write.ts';

/** The longest prefix that all keys share and that ends with a slash, or '' if there is none. */
export function sharedPrefixOf(entries: readonly FileEntry[]): string {
  const upToSlash = (text: string): string => text.slice(0, text.lastIndexOf('/') + 1);
  let shared = upToSlash(entries[0]?.key ?? '');
  for (const { key } of entries) while (!key.startsWith(shared)) shared = upToSlash(shared.slice(0, -1));
  return shared;
}

export type Relocated =
  | { readonly entries: readonly FileEntry[] }
  /** `outside`: the key lacks the old prefix. `empty`: nothing would be left of its name. */
  | { readonly problem: 'outside' | 'empty'; readonly key: string };

/** A key without the prefix `from` is a problem, because writing it under its own name could overwrite the original. */
export function relocate(entries: readonly FileEntry[], from: string, to: string): Relocated {
  const outside = entries.find(({ key }) => !key.startsWith(from));
  if (outside !== undefined) return { problem: 'outside', key: outside.key };
  if (to === '' && entries.some(({ key }) => key === from)) return { problem: 'empty', key: from };
  return { entries: entries.map((entry) => ({ ...entry, key: to + entry.key.slice(from.length) })) };
}

/** The prefix that the keys have in a file, and the one that replaces it. */
export interface Prefixes {
  readonly from: string;
  readonly to: string;
}

/**
 * Keys from elsewhere go below `target`. If the file does not say which prefix was exported, as little as possible is
 * replaced, because the deepest folder that the keys share depends on which keys happened to exist.
 */
export function proposedPrefixes(
  entries: readonly FileEntry[],
  exported: string | undefined,
  target: string,
): Prefixes {
  const shared = exported ?? sharedPrefixOf(entries);
  if (shared.startsWith(target) || target.startsWith(shared)) return { from: shared, to: shared };
  if (exported !== undefined) return { from: exported, to: target };
  let end = 0;
  do end = shared.indexOf('/', end) + 1;
  while (end === 1 ? shared.length > 1 : target.startsWith(shared.slice(0, end)));
  return { from: shared.slice(0, end), to: target };
}

/** Whether replacing the prefix of `key` joins two parts of its name, or puts two slashes between them. */
export function slashProblemOf(key: string, from: string, to: string): 'missing' | 'doubled' | undefined {
  const rest = key.slice(from.length);
  if (rest.startsWith('/')) return to.endsWith('/') && !from.endsWith('/') ? 'doubled' : undefined;
  const isParted = (prefix: string): boolean => prefix === '' || prefix.endsWith('/');
  return isParted(from) && !isParted(to) ? 'missing' : undefined;
}
