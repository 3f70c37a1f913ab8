/** Entries that are fetched as they are taken. */
import { OptionRules } from '../checks/options.ts';
import { BOOLEAN } from '../checks/values.ts';
import type { Entry, EntryReader } from './entry.ts';
import type { Page } from './list.ts';

const MAP_OPTIONS = new OptionRules({ skipInvalid: BOOLEAN });

/** The result of `list()`. All entries are of one revision; they are fetched in pages as they are needed. */
export class Listing<V> implements AsyncIterable<Entry<V>> {
  readonly #pages: () => AsyncGenerator<Page, void>;
  readonly #reader: EntryReader<V>;

  /** @internal */
  constructor(pages: () => AsyncGenerator<Page, void>, reader: EntryReader<V>) {
    this.#pages = pages;
    this.#reader = reader;
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Entry<V>, void> {
    for await (const { kvs } of this.#pages()) yield* await this.#reader.readAll(kvs);
  }

  /** Fetches all entries. */
  async toArray(): Promise<Entry<V>[]> {
    return (await this.withRevision()).entries;
  }

  /** Fetches all values, by key. Rejects with an `InvalidValueError` if one cannot be decoded, unless `skipInvalid` is set. */
  async toMap(options?: { readonly skipInvalid?: boolean | undefined }): Promise<Map<string, V>> {
    MAP_OPTIONS.check('toMap', options, undefined);
    const map = new Map<string, V>();
    for (const entry of await this.toArray()) {
      if (entry.error === undefined || options?.skipInvalid !== true) map.set(entry.key, entry.value);
    }
    return map;
  }

  /** Fetches all entries and their revision. A watch that starts at `revision + 1` misses nothing. */
  async withRevision(): Promise<{ revision: number; entries: Entry<V>[] }> {
    const entries: Entry<V>[] = [];
    let revision = 0;
    for await (const page of this.#pages()) {
      revision = page.revision;
      const read = await this.#reader.readAll(page.kvs);
      for (const entry of read) entries.push(entry);
    }
    return { revision, entries };
  }
}
