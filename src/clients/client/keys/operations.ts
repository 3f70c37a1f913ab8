/** The parts of a transaction on one keyspace. */
import { BOOLEAN, COUNT, LEASE } from '../checks/values.ts';
import { encodeNow } from './codec.ts';
import type { Entry } from './entry.ts';
import type { KeyspaceFormat } from './format.ts';
import { type Key, type KeyRange, rangeOfKey } from './key.ts';
import { type LeaseLike, leaseId, partOptions, RANGE_RULES, type RangeOptions } from './options.ts';
import type { Operation } from './txn.ts';

const GET_OPTIONS = partOptions({ revision: COUNT });
const PUT_OPTIONS = partOptions({ lease: LEASE, keepLease: BOOLEAN, previous: BOOLEAN });
const RANGE_OPTIONS = partOptions(RANGE_RULES);
const NO_OPTIONS = partOptions({});

/** Builds the operations for `txn`. Nothing is sent until `txn` is called. */
export class Operations<Out, In> {
  readonly #format: KeyspaceFormat<Out, In>;

  /** @internal */
  constructor(format: KeyspaceFormat<Out, In>) {
    this.#format = format;
  }

  /** Reads a key. The result is its entry, or undefined. */
  get(key: Key, options?: { readonly revision?: number | undefined }): Operation<Entry<Out> | undefined> {
    GET_OPTIONS.check('ops.get', options, this.#format.warn);
    return {
      request: { requestRange: { key: this.#format.keyOf(key), revision: options?.revision ?? 0 } },
      read: async ({ responseRange }) => (await this.#format.reader.readAll(responseRange?.kvs ?? []))[0],
    };
  }

  /** Reads all keys of the keyspace, or the selected ones. */
  list(options?: RangeOptions): Operation<Entry<Out>[]> {
    RANGE_OPTIONS.check('ops.list', options, this.#format.warn);
    return {
      request: { requestRange: this.#format.rangeOf(options ?? {}) },
      read: ({ responseRange }) => this.#format.reader.readAll(responseRange?.kvs ?? []),
    };
  }

  /** Writes a key. With `previous`, the result is the entry that was overwritten. */
  put(
    key: Key,
    value: In,
    options: {
      readonly lease?: LeaseLike | undefined;
      readonly keepLease?: boolean | undefined;
      readonly previous?: boolean | undefined;
    } = {},
  ): Operation<Entry<Out> | undefined> {
    PUT_OPTIONS.check('ops.put', options, this.#format.warn);
    return {
      request: {
        requestPut: {
          key: this.#format.keyOf(key),
          value: encodeNow(this.#format.codec, value),
          lease: leaseId(options.lease),
          ignoreLease: options.keepLease ?? false,
          prevKv: options.previous ?? false,
        },
      },
      read: ({ responsePut }) =>
        responsePut?.prevKv === undefined ? undefined : this.#format.reader.read(responsePut.prevKv),
    };
  }

  /** Deletes a key. The result is the number of deleted keys: 1 or 0. */
  delete(key: Key): Operation<number>;
  delete(key: Key, options?: unknown): Operation<number> {
    NO_OPTIONS.check('ops.delete', options, this.#format.warn);
    return this.#delete(rangeOfKey(this.#format.keyOf(key)));
  }

  /** Deletes all keys of the keyspace, or the selected ones. The result is their number. */
  deleteAll(options?: RangeOptions): Operation<number> {
    RANGE_OPTIONS.checkStrictly('ops.deleteAll', options, this.#format.warn);
    return this.#delete(this.#format.rangeToDelete(options ?? {}));
  }

  #delete(range: KeyRange): Operation<number> {
    return {
      request: { requestDeleteRange: range },
      read: ({ responseDeleteRange }) => responseDeleteRange?.deleted ?? 0,
    };
  }
}
