/** A keyspace as a transaction sees it. */
import { BOOLEAN, checkValue, isObject, LEASE, rule } from '../checks/values.ts';
import { encodeValue } from './codec.ts';
import type { Entry } from './entry.ts';
import { KeyspaceFormat } from './format.ts';
import type { Key } from './key.ts';
import { type LeaseLike, leaseId, partOptions, RANGE_RULES, type RangeOptions } from './options.ts';
import type { Attempt } from './transaction.ts';

/** Private to this file. */
export interface HasFormat<Out, In> {
  readonly format: KeyspaceFormat<Out, In>;
}

const PUT_OPTIONS = partOptions({ lease: LEASE, keepLease: BOOLEAN });
const LIST_OPTIONS = partOptions(RANGE_RULES);
const NO_OPTIONS = partOptions({});
const KEYSPACE = rule('a keyspace', (value) => isObject(value) && value['format'] instanceof KeyspaceFormat);

/** The keys inside `transaction`. Reads see one revision plus the transaction's own writes. */
export class TransactionKeys<Out, In = Out> {
  readonly #attempt: Attempt;
  readonly #format: KeyspaceFormat<Out, In>;

  /** @internal */
  constructor(attempt: Attempt, format: KeyspaceFormat<Out, In>) {
    this.#attempt = attempt;
    this.#format = format;
  }

  /** The keys of another keyspace, in the same transaction. */
  in<O, I>(keys: HasFormat<O, I>): TransactionKeys<O, I> {
    checkValue('in: the argument', keys, KEYSPACE);
    return new TransactionKeys(this.#attempt, keys.format);
  }

  /** Reads a key. An entry that the transaction itself has written has the revision 0. */
  get(key: Key): Promise<Entry<Out> | undefined>;
  async get(key: Key, options?: unknown): Promise<Entry<Out> | undefined> {
    NO_OPTIONS.check('get in a transaction', options, this.#format.warn);
    const kv = await this.#attempt.get(this.#format.keyOf(key));
    return kv === undefined ? undefined : this.#format.reader.read(kv);
  }

  /** Reads all keys, or the selected ones. Each counts towards the server's `--max-txn-ops`, by default 128. */
  async list(options?: RangeOptions): Promise<Entry<Out>[]> {
    LIST_OPTIONS.check('list in a transaction', options, this.#format.warn);
    return this.#format.reader.readAll(await this.#attempt.list(this.#format.rangeOf(options ?? {})));
  }

  /** Writes a key when the transaction commits. Like `put`, it detaches the key from its lease unless `keepLease` is set. */
  async put(
    key: Key,
    value: In,
    options: { readonly lease?: LeaseLike | undefined; readonly keepLease?: boolean | undefined } = {},
  ): Promise<void> {
    PUT_OPTIONS.check('put in a transaction', options, this.#format.warn);
    const bytes = this.#format.keyOf(key);
    const encoded = await encodeValue(this.#format.codec, value);
    const kept = options.keepLease === true ? (await this.#attempt.get(bytes))?.lease : undefined;
    this.#attempt.put(bytes, encoded, leaseId(options.lease ?? kept));
  }

  /** Deletes a key when the transaction commits. */
  delete(key: Key): Promise<void>;
  async delete(key: Key, options?: unknown): Promise<void> {
    NO_OPTIONS.check('delete in a transaction', options, this.#format.warn);
    this.#attempt.delete(this.#format.keyOf(key));
  }
}
