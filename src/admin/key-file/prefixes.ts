/** Gives the keys of a file another prefix. */
import type { FileEntry } from './write.js';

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
