/** Entries that are fetched as they are taken. */
import type { Entry, EntryReader } from './entry.js';
import type { Page } from './list.js';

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

  /** Fetches all values, by key. Values that cannot be decoded are left out. */
  async toMap(): Promise<Map<string, V>> {
    const valid = (await this.toArray()).filter((entry) => entry.error === undefined);
    return new Map(valid.map((entry) => [entry.key, entry.value]));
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
