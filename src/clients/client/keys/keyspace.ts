/** Keys below a prefix, with values of one type. */
import { FilterType, type RequestOp, SortTarget, type TxnResponse } from '../../../rpc/wire/index.ts';
import { checkValue, FUNCTION } from '../checks/values.ts';
import type { CallOptions } from '../engine/call-options.ts';
import { ConflictError, invalidArgument, withCallerStack } from '../errors.ts';
import { REGISTER_OPTIONS, type RegisterOptions, Registration } from '../recipes/registration.ts';
import type { Draft } from '../rpc/draft.ts';
import { KV_METHODS } from '../rpc/methods.ts';
import { Follow, type FollowSource } from '../watch/follow.ts';
import { Watch } from '../watch/watch.ts';
import {
  bytesOf,
  type Codec,
  type CodecLike,
  checkedValue,
  codecOf,
  encodeNow,
  encodeValue,
  isPromise,
} from './codec.ts';
import type { ClientContext } from './context.ts';
import type { Entry, EntryReader } from './entry.ts';
import { KeyspaceFormat } from './format.ts';
import { checkGuards, isAtRevision, withLease, writeFenced } from './guarded-writes.ts';
import { type PutFields, readKeyResponse } from './hot-requests.ts';
import { decodeKey, type Key, quoted, rangeOfKey } from './key.ts';
import { type Page, pagesOf, type RangeQuery } from './list.ts';
import { Listing } from './listing.ts';
import { Operations } from './operations.ts';
import {
  DELETE_ALL_OPTIONS,
  DELETE_OPTIONS,
  type DeleteAllOptions,
  type DeleteOptions,
  type FencedOptions,
  FOLLOW_OPTIONS,
  type FollowOptions,
  GET_OPTIONS,
  type GetOptions,
  LIST_OPTIONS,
  type ListOptions,
  leaseId,
  PUT_OPTIONS,
  type PutOptions,
  TRANSACTION_OPTIONS,
  UPDATE_OPTIONS,
  type UpdateOptions,
  WATCH_OPTIONS,
  type WatchOptions,
} from './options.ts';
import { transact } from './transaction.ts';
import { TransactionKeys } from './transaction-keys.ts';
import { KeyConditions } from './txn.ts';

/** The result of `put`. */
export interface PutResult<V> {
  /** The revision of the put. */
  readonly revision: number;
  /** The entry that was overwritten, if there was one and `previous` was set. */
  readonly previous: Entry<V> | undefined;
}

/** The result of `delete`. */
export interface DeleteResult<V> {
  /** False if the key did not exist. */
  readonly deleted: boolean;
  readonly revision: number;
  /** The entry that was deleted, if `previous` was set. */
  readonly previous: Entry<V> | undefined;
}

const SORT_TARGETS = {
  key: SortTarget.KEY,
  version: SortTarget.VERSION,
  createRevision: SortTarget.CREATE,
  modRevision: SortTarget.MOD,
  value: SortTarget.VALUE,
} as const;

/**
 * The keys that start with a prefix, with values of one type. Keys in arguments and results are relative to the prefix. `In` is
 * the type that is written and `Out` the type that is read.
 */
export class Keyspace<Out, In = Out> {
  /** @internal */
  readonly format: KeyspaceFormat<Out, In>;
  protected readonly context: ClientContext;
  readonly #prefix: Uint8Array;
  readonly #codec: Codec<Out, In>;
  readonly #reader: EntryReader<Out>;

  /** @internal */
  constructor(context: ClientContext, prefix: Uint8Array, codec: Codec<Out, In>) {
    this.context = context;
    this.format = new KeyspaceFormat(prefix, codec, context.engine.ports.warn);
    this.#prefix = prefix;
    this.#codec = codec;
    this.#reader = this.format.reader;
  }

  /** The keys below a further prefix. Their values have this keyspace's type, unless a codec or schema is given. */
  prefix(prefix: Key): Keyspace<Out, In>;
  prefix<O, I>(prefix: Key, codec: CodecLike<O, I>): Keyspace<O, I>;
  prefix<O, I>(prefix: Key, codec?: CodecLike<O, I>): Keyspace<O, I> | Keyspace<Out, In> {
    const bytes = this.format.keyOf(prefix);
    if (codec === undefined) return new Keyspace(this.context, bytes, this.#codec);
    return new Keyspace(this.context, bytes, codecOf(codec));
  }

  /** Reads a key. Resolves with undefined if it does not exist. */
  async get(key: Key, options?: GetOptions): Promise<Entry<Out> | undefined> {
    if (options !== undefined) GET_OPTIONS.check('get', options, this.format.warn);
    const { engine, requests } = this.context;
    const serializable = options?.serializable === true;
    const request = requests.get(this.#prefix, key, options?.revision ?? 0, serializable);
    try {
      const { kv } = await engine.unary(KV_METHODS.range, request, readKeyResponse, readOptions(options));
      return kv && this.#reader.read(kv, nameOf(key));
    } catch (error) {
      throw withCallerStack(error);
    }
  }

  /** Writes a key. */
  async put(key: Key, value: In, options?: PutOptions): Promise<PutResult<Out>> {
    if (options !== undefined) {
      PUT_OPTIONS.check('put', options, this.format.warn);
      checkGuards('put', options);
    }
    const given = this.#codec.encode(value);
    const encoded = checkedValue(isPromise(given) ? await given : given);
    if (options && (options.ifRevision ?? options.fence ?? options.ttl) !== undefined) {
      return await this.#putGuarded(this.format.keyOf(key), bytesOf(encoded), options);
    }
    const { engine, requests } = this.context;
    const request = requests.put(this.#prefix, key, encoded, options ? putFields(options) : undefined);
    try {
      const { revision, kv } = await engine.unary(KV_METHODS.put, request, readKeyResponse, options);
      return { revision, previous: kv && (await this.#reader.read(kv, nameOf(key))) };
    } catch (error) {
      throw withCallerStack(error);
    }
  }

  async #putGuarded(key: Uint8Array, value: Uint8Array, options: PutOptions): Promise<PutResult<Out>> {
    const { header, responses } = await withLease(this.context, options, (lease) =>
      this.#writeIf(key, { requestPut: { key, value, ...putFields(options), lease } }, options),
    );
    const prevKv = responses[0]?.responsePut?.prevKv;
    return { revision: header?.revision ?? 0, previous: prevKv && (await this.#reader.read(prevKv)) };
  }

  async #writeIf(key: Uint8Array, operation: Draft<RequestOp>, options: DeleteOptions): Promise<TxnResponse> {
    const { ifRevision } = options;
    const compare = ifRevision === undefined ? [] : [isAtRevision(key, ifRevision)];
    const response = await writeFenced(this.context, { compare, success: [operation] }, options);
    if (response.succeeded) return response;
    const shown = quoted(key.subarray(this.#prefix.length));
    throw new ConflictError(
      ifRevision === 0
        ? `the key ${shown} exists`
        : `the key ${shown} is no longer at revision ${ifRevision}`,
    );
  }

  /** Deletes a key. */
  async delete(key: Key, options?: DeleteOptions): Promise<DeleteResult<Out>> {
    DELETE_OPTIONS.check('delete', options, this.format.warn);
    checkGuards('delete', options);
    const request = { key: this.format.keyOf(key), prevKv: options?.previous ?? false };
    const { header, deleted = 0, prevKvs = [] } = await this.#deleteRange(request, options ?? {});
    return {
      deleted: deleted > 0,
      revision: header?.revision ?? 0,
      previous: prevKvs[0] && (await this.#reader.read(prevKvs[0])),
    };
  }

  async #deleteRange(request: { readonly key: Uint8Array }, options: DeleteOptions) {
    if ((options.ifRevision ?? options.fence) === undefined) {
      return await this.context.rpc.kv.deleteRange(request, options);
    }
    const { header, responses } = await this.#writeIf(request.key, { requestDeleteRange: request }, options);
    return { ...responses[0]?.responseDeleteRange, header };
  }

  /** Atomically deletes all keys of the keyspace, or the selected ones. Resolves with their number. */
  async deleteAll(options?: DeleteAllOptions): Promise<number> {
    DELETE_ALL_OPTIONS.checkStrictly('deleteAll', options, this.format.warn);
    if (options === null) throw invalidArgument('deleteAll: the options must be an object, not null');
    checkGuards('deleteAll', options);
    return (await this.#deleteRange(this.format.rangeToDelete(options ?? {}), options ?? {})).deleted ?? 0;
  }

  /**
   * Reads a key, calls `change` with its value (undefined if it does not exist) and writes the result. If another client has
   * changed the key meanwhile, `change` is called again. If it returns undefined, nothing is written. The key keeps its lease
   * unless `lease` or `ttl` is given.
   */
  async update(
    key: Key,
    change: (
      value: Out | undefined,
      entry: Entry<Out> | undefined,
    ) => In | undefined | Promise<In | undefined>,
    options: UpdateOptions = {},
  ): Promise<Entry<Out> | undefined> {
    checkValue('update: the second argument', change, FUNCTION);
    UPDATE_OPTIONS.check('update', options, this.format.warn);
    checkGuards('update', options);
    const { engine, rpc } = this.context;
    const requestRange = { key: this.format.keyOf(key) };
    const deadlineAt = engine.deadlineOf(KV_METHODS.txn, options);
    let kv = (await rpc.kv.range(requestRange, options)).kvs.at(0);
    let granted: bigint | undefined;
    for (;;) {
      const entry = kv && (await this.#reader.read(kv));
      const next = await change(entry?.value, entry);
      if (next === undefined) return entry;
      const value = await encodeValue(this.#codec, next);
      if (options.ttl !== undefined)
        granted ??= (await this.context.leases.grantOnce(options.ttl, options)).id;
      const lease = granted ?? leaseId(options.lease);
      const requestPut = { ...requestRange, value, lease, ignoreLease: lease === 0n && entry !== undefined };
      const write = {
        compare: [isAtRevision(requestRange.key, entry?.modRevision ?? 0)],
        success: [{ requestPut }, { requestRange }],
        failure: [{ requestRange }],
      };
      const { succeeded, responses } = await writeFenced(this.context, write, options);
      kv = responses.at(-1)?.responseRange?.kvs[0];
      if (succeeded) return kv && this.#reader.read(kv);
      if (engine.ports.clock.now() > deadlineAt) {
        throw new ConflictError(
          `other clients kept changing the key ${quoted(requestRange.key)} until the operation timed out`,
        );
      }
    }
  }

  /** Lists the entries of the keyspace. Iterate over the result, or call `toArray()` or `toMap()` on it. */
  list(options: ListOptions = {}): Listing<Out> {
    const query = this.#queryOf('list', options);
    return new Listing(() => this.#pagesOf(query, options), this.#reader);
  }

  /** Lists the keys without their values. */
  async keys(options: ListOptions = {}): Promise<string[]> {
    const keys: string[] = [];
    for await (const { kvs } of this.#pagesOf(
      { ...this.#queryOf('keys', options), keysOnly: true },
      options,
    )) {
      for (const kv of kvs) keys.push(this.#reader.key(kv));
    }
    return keys;
  }

  /** Counts the keys that `list` would return without a `limit`. */
  async count(options: ListOptions = {}): Promise<number> {
    const { key, rangeEnd, revision, serializable, minModRevision, maxModRevision } = this.#queryOf(
      'count',
      options,
    );
    const range = { key, rangeEnd, revision, serializable };
    if (!minModRevision && !maxModRevision) {
      return (await this.context.rpc.kv.range({ ...range, countOnly: true }, readOptions(options))).count;
    }
    // The server's count ignores these filters.
    let count = 0;
    const query = { ...range, minModRevision, maxModRevision, keysOnly: true };
    for await (const { kvs } of this.#pagesOf(query, options)) count += kvs.length;
    return count;
  }

  #pagesOf(query: RangeQuery, options: ListOptions): AsyncGenerator<Page, void> {
    return pagesOf(this.context.rpc, this.context.abilities, query, readOptions(options) ?? {});
  }

  #queryOf(call: string, options: ListOptions): RangeQuery {
    LIST_OPTIONS.check(call, options, this.format.warn);
    return {
      ...this.format.rangeOf(options),
      limit: options.limit,
      revision: options.revision,
      sortTarget: SORT_TARGETS[options.sortBy ?? 'key'],
      isDescending: options.order === 'descending',
      serializable: options.serializable,
      minModRevision: options.minModRevision,
      maxModRevision: options.maxModRevision,
    };
  }

  /** Watches the keyspace, a part of it, or one key. */
  watch(options: WatchOptions = {}): Watch<Out> {
    WATCH_OPTIONS.check('watch', options, this.format.warn);
    const { key, startsWith, only, from = 0, signal, previous } = options;
    if (key !== undefined && startsWith !== undefined) {
      throw invalidArgument('watch: key and startsWith cannot be combined');
    }
    const range =
      key === undefined ? this.format.rangeOf({ startsWith }) : rangeOfKey(this.format.keyOf(key));
    const filters = only === undefined ? [] : [only === 'put' ? FilterType.NODELETE : FilterType.NOPUT];
    const spec = { ...range, filters, prevKv: previous ?? false };
    return new Watch(this.context, this.#reader, { spec, from, signal });
  }

  /** Makes a local map of the keyspace that the client keeps up to date. Resolves when the map has been filled. */
  follow(options: FollowOptions = {}): Promise<Follow<Out>> {
    return this.followOnly(() => true, options);
  }

  /** @internal */
  async followOnly(
    includes: (entry: Entry<Out>) => boolean,
    options: FollowOptions = {},
  ): Promise<Follow<Out>> {
    FOLLOW_OPTIONS.check('follow', options, this.format.warn);
    const { startsWith } = options;
    const spec = this.format.rangeOf({ startsWith });
    const source: FollowSource<Out> = {
      name: quoted(this.format.keyOf(startsWith ?? '')),
      includes,
      list: (signal) => this.list({ startsWith, signal }).withRevision(),
      watch: (from, signal, observer) =>
        new Watch(this.context, this.#reader, { spec, from, signal, observer, continuesRead: true }),
      probe: async (revision, signal) => {
        const request = { ...spec, minModRevision: revision + 1, limit: 1, keysOnly: true };
        const { header, count, kvs } = await this.context.rpc.kv.range(request, { signal });
        return { revision: header?.revision ?? 0, count, hasNewer: kvs.length > 0 };
      },
    };
    return await new Follow(this.context.engine, source).start(options.signal);
  }

  /**
   * Keeps a key in the cluster for as long as this process runs. The key has a lease, and the client writes it again whenever
   * the lease is lost or the key is deleted. Resolves when the key has been written for the first time.
   */
  async register(key: Key, value: In, options: RegisterOptions = {}): Promise<Registration<In>> {
    REGISTER_OPTIONS.check('register', options, this.format.warn);
    const encode = (given: In) => encodeValue(this.#codec, given);
    return await new Registration(this.context, this.format.keyOf(key), encode, options).start(
      value,
      options,
    );
  }

  /**
   * Runs `body` as one atomic step. Its reads see one revision, and its writes are applied only if nothing that it read has
   * changed. Otherwise `body` runs again, so it should have no other side effects. Resolves with the result of `body`.
   */
  async transaction<R>(
    body: (keys: TransactionKeys<Out, In>) => Promise<R>,
    options: FencedOptions = {},
  ): Promise<R> {
    checkValue('transaction: the first argument', body, FUNCTION);
    TRANSACTION_OPTIONS.check('transaction', options, this.format.warn);
    checkGuards('transaction', options);
    return await transact(
      this.context,
      (attempt) => body(new TransactionKeys(attempt, this.format)),
      options,
    );
  }

  /** Builds conditions on a key, for `txn`. */
  key(key: Key): KeyConditions<In> {
    return new KeyConditions(this.format.keyOf(key), (value) => encodeNow(this.#codec, value));
  }

  /** Builds operations on these keys, for `txn`. */
  get ops(): Operations<Out, In> {
    return new Operations(this.format);
  }
}

function nameOf(key: Key): string {
  return typeof key === 'string' ? key : decodeKey(key);
}

function putFields({ lease, previous, keepLease }: PutOptions): PutFields {
  return { lease: leaseId(lease), prevKv: previous === true, ignoreLease: keepLease === true };
}

/** A member answers a serializable read without a leader. */
function readOptions(options: GetOptions | undefined): CallOptions | undefined {
  return options?.serializable === true ? { requireLeader: false, ...options } : options;
}
