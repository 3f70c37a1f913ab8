/**
 * The file of an export: `{"kvs": [{"key": BASE64, "value": BASE64}, ...]}`. This is the form in which `quoinctl get
 * --write-out=json` and etcdctl print keys, so their output can be imported too.
 */
import type { KeyAndValue } from '../../../src/console/protocol.js';
import { decodeBase64, decodeLossless, encodeBase64, encodeLossless } from '../../../src/stdx/index.js';

/** An import is one transaction for each batch. These stay below etcd's default limits. */
const BATCH_KEYS_MAX = 100;
const BATCH_CHARACTERS_MAX = 300_000;

export function exportLine({ key, value }: KeyAndValue): string {
  return JSON.stringify({
    key: encodeBase64(encodeLossless(key)),
    value: encodeBase64(encodeLossless(value)),
  });
}

export function exportFile(lines: readonly string[]): string[] {
  return ['{"kvs":[', ...lines.map((line, at) => `${at === 0 ? '' : ','}\n${line}`), '\n]}\n'];
}

/** Returns undefined if the text is not such a file, or has a key twice. */
export function readImport(text: string): KeyAndValue[] | undefined {
  try {
    const decoded = (field: unknown): string => decodeLossless(decodeBase64(field as string)!);
    const kvs: { key: unknown; value?: unknown }[] = JSON.parse(text).kvs;
    const entries = kvs.map(({ key, value = '' }) => ({ key: decoded(key), value: decoded(value) }));
    const keys = new Set(entries.map(({ key }) => key));
    return keys.size === entries.length && !keys.has('') ? entries : undefined;
  } catch {
    return undefined;
  }
}

export function batchesOf<T extends KeyAndValue>(entries: readonly T[]): T[][] {
  const batches: T[][] = [];
  let characters = 0;
  for (const entry of entries) {
    const size = 2 * entry.key.length + entry.value.length;
    characters += size;
    if (
      batches.length === 0 ||
      batches.at(-1)!.length === BATCH_KEYS_MAX ||
      characters > BATCH_CHARACTERS_MAX
    ) {
      batches.push([]);
      characters = size;
    }
    batches.at(-1)!.push(entry);
  }
  return batches;
}
