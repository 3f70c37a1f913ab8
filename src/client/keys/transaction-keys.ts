/** A keyspace as a transaction sees it. */
import { type Codec, encodeValue } from './codec.js';
import type { Entry, EntryReader } from './entry.js';
import type { Key, KeyRange } from './key.js';
import { type LeaseLike, leaseId } from './options.js';
import type { Attempt } from './transaction.js';

/** How a keyspace writes its keys and values. */
export interface KeyspaceFormat<Out, In> {
  readonly codec: Codec<Out, In>;
  readonly reader: EntryReader<Out>;
  readonly all: KeyRange;
  keyOf(key: Key): Uint8Array;
}

/** Private to this file. */
export interface HasFormat<Out, In> {
  readonly format: KeyspaceFormat<Out, In>;
}

export class TransactionKeys<Out, In = Out> {
  readonly #attempt: Attempt;
  readonly #format: KeyspaceFormat<Out, In>;

  constructor(attempt: Attempt, format: KeyspaceFormat<Out, In>) {
    this.#attempt = attempt;
    this.#format = format;
  }

  /** Other keys in the same transaction. */
  in<O, I>(keys: HasFormat<O, I>): TransactionKeys<O, I> {
    return new TransactionKeys(this.#attempt, keys.format);
  }

  /** The entry, with what the transaction has written; revisions of such an entry are 0. */
  async get(key: Key): Promise<Entry<Out> | undefined> {
    const kv = await this.#attempt.get(this.#format.keyOf(key));
    return kv === undefined ? undefined : this.#format.reader.read(kv);
  }

  /** All entries below the prefix; a few dozen at most, as each is compared. */
  async list(): Promise<Entry<Out>[]> {
    return this.#format.reader.readAll(await this.#attempt.list(this.#format.all));
  }

  /** Written when the function has ended. */
  async put(key: Key, value: In, options: { readonly lease?: LeaseLike } = {}): Promise<void> {
    const encoded = await encodeValue(this.#format.codec, value);
    this.#attempt.put(this.#format.keyOf(key), encoded, leaseId(options.lease));
  }

  async delete(key: Key): Promise<void> {
    this.#attempt.delete(this.#format.keyOf(key));
  }
}
