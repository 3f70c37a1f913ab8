/** Keys below a prefix, with values of one type. */

import { concatBytes } from '../../stdx/index.js';
import {
  type DeleteRangeRequest,
  type DeleteRangeResponse,
  FilterType,
  SortTarget,
} from '../../wire/index.js';
import type { CallOptions } from '../engine/call-options.js';
import { ConflictError, invalidArgument } from '../errors.js';
import type { Draft } from '../rpc/draft.js';
import { KV_METHODS } from '../rpc/methods.js';
import { Follow, type FollowSource } from '../watch/follow.js';
import { Watch } from '../watch/watch.js';
import {
  bytesOf,
  type Codec,
  type CodecLike,
  checkedValue,
  codecOf,
  encodeNow,
  encodeValue,
  isPromise,
} from './codec.js';
import type { ClientContext } from './context.js';
import { type Entry, EntryReader } from './entry.js';
import { type PutFields, readKeyAnswer } from './hot-requests.js';
import { encodeKey, type Key, type KeyRange, rangeOfPrefix } from './key.js';
import { pagesOf, type RangeQuery } from './list.js';
import { Listing } from './listing.js';
import { Operations } from './operations.js';
import {
  type DeleteOptions,
  type FollowOptions,
  type GetOptions,
  type ListOptions,
  leaseId,
  type PutOptions,
  type WatchOptions,
} from './options.js';
import { transact } from './transaction.js';
import { type KeyspaceFormat, TransactionKeys } from './transaction-keys.js';
import { KeyConditions } from './txn.js';

/** The answer to a put. */
export interface PutResult<V> {
  readonly revision: number;
  /** The entry before this one, if it was asked for and there was one. */
  readonly previous: Entry<V> | undefined;
}

export interface DeleteResult<V> {
  /** False if there was no such key. */
  readonly deleted: boolean;
  readonly revision: number;
  readonly previous: Entry<V> | undefined;
}

const SORT_TARGETS = {
  key: SortTarget.KEY,
  version: SortTarget.VERSION,
  createRevision: SortTarget.CREATE,
  modRevision: SortTarget.MOD,
  value: SortTarget.VALUE,
} as const;

export class Keyspace<Out, In = Out> {
  /** @internal */
  readonly format: KeyspaceFormat<Out, In>;
  protected readonly context: ClientContext;
  readonly #prefix: Uint8Array;
  readonly #codec: Codec<Out, In>;
  readonly #reader: EntryReader<Out>;

  constructor(context: ClientContext, prefix: Uint8Array, codec: Codec<Out, In>) {
    this.context = context;
    this.#prefix = prefix;
    this.#codec = codec;
    this.#reader = new EntryReader(codec as Codec<Out, never>, prefix.length);
    const keyOf = (key: Key): Uint8Array => this.#keyOf(key);
    this.format = { codec, reader: this.#reader, all: rangeOfPrefix(prefix), keyOf };
  }

  /** The keys below a further prefix; their values are of this keyspace's type, or of another codec's or schema's. */
  prefix(prefix: Key): Keyspace<Out, In>;
  prefix<O, I>(prefix: Key, codec: CodecLike<O, I>): Keyspace<O, I>;
  prefix<O, I>(prefix: Key, codec?: CodecLike<O, I>): Keyspace<O, I> | Keyspace<Out, In> {
    const bytes = this.#keyOf(prefix);
    if (codec === undefined) return new Keyspace(this.context, bytes, this.#codec);
    return new Keyspace(this.context, bytes, codecOf(codec));
  }

  #keyOf(key: Key): Uint8Array {
    const bytes = encodeKey(key);
    return this.#prefix.length === 0 ? bytes : concatBytes([this.#prefix, bytes]);
  }

  /** The entry of a key; undefined if there is none. */
  async get(key: Key, options?: GetOptions): Promise<Entry<Out> | undefined> {
    const { engine, requests } = this.context;
    const serializable = options?.serializable === true;
    const request = requests.get(this.#prefix, key, options?.revision ?? 0, serializable);
    const { kv } = await engine.unary(KV_METHODS.range, request, readKeyAnswer, readOptions(options));
    return kv && this.#reader.read(kv, typeof key === 'string' ? key : undefined);
  }

  /** Sets a key's value, whatever it was. */
  async put(key: Key, value: In, options?: PutOptions): Promise<PutResult<Out>> {
    const given = this.#codec.encode(value);
    const encoded = checkedValue(isPromise(given) ? await given : given);
    if (options?.ifRevision !== undefined) return this.#putIf(key, encoded, options.ifRevision, options);
    const { engine, requests } = this.context;
    const request = requests.put(this.#prefix, key, encoded, options && putFields(options));
    const { revision, kv } = await engine.unary(KV_METHODS.put, request, readKeyAnswer, options);
    return { revision, previous: kv && (await this.#reader.read(kv)) };
  }

  async #putIf(
    key: Key,
    value: Uint8Array | string,
    revision: number,
    options: PutOptions,
  ): Promise<PutResult<Out>> {
    const request = { key: this.#keyOf(key), value: bytesOf(value), ...putFields(options) };
    const answer = await this.#ifUnchanged(request.key, revision, { requestPut: request }, options);
    const prevKv = answer.responses[0]?.responsePut?.prevKv;
    return { revision: answer.header?.revision ?? 0, previous: prevKv && (await this.#reader.read(prevKv)) };
  }

  async #ifUnchanged(key: Uint8Array, revision: number, operation: object, options: CallOptions) {
    const unchanged = new KeyConditions(key, () => key).modRevision('=', revision);
    const answer = await this.context.rpc.kv.txn({ compare: [unchanged], success: [operation] }, options);
    if (answer.succeeded) return answer;
    const shown = JSON.stringify(this.#reader.key({ key } as never));
    throw new ConflictError(
      revision === 0 ? `the key ${shown} exists` : `the key ${shown} is not at revision ${revision} any more`,
    );
  }

  /** Deletes a key. */
  async delete(key: Key, options?: DeleteOptions): Promise<DeleteResult<Out>> {
    const request: Draft<DeleteRangeRequest> = { key: this.#keyOf(key), prevKv: options?.previous ?? false };
    const answer =
      options?.ifRevision === undefined
        ? await this.context.rpc.kv.deleteRange(request, options)
        : await this.#deleteIf(request, options.ifRevision, options);
    const prevKv = answer.prevKvs[0];
    return {
      deleted: answer.deleted > 0,
      revision: answer.header?.revision ?? 0,
      previous: prevKv === undefined ? undefined : await this.#reader.read(prevKv),
    };
  }

  async #deleteIf(
    request: Draft<DeleteRangeRequest>,
    revision: number,
    options: CallOptions,
  ): Promise<DeleteRangeResponse> {
    const { header, responses } = await this.#ifUnchanged(
      request.key!,
      revision,
      { requestDeleteRange: request },
      options,
    );
    return { deleted: 0, prevKvs: [], ...responses[0]?.responseDeleteRange, header };
  }

  /** Deletes every key below the prefix, at once; says how many there were. */
  async deleteAll(options?: CallOptions): Promise<number> {
    return (await this.context.rpc.kv.deleteRange(rangeOfPrefix(this.#prefix), options)).deleted;
  }

  /**
   * Sets a key to what `change` makes of its present value (undefined if there is none), and tries again if the key has
   * changed meanwhile. If `change` gives undefined, the key stays as it is.
   */
  async update(
    key: Key,
    change: (
      value: Out | undefined,
      entry: Entry<Out> | undefined,
    ) => In | undefined | Promise<In | undefined>,
    options: CallOptions = {},
  ): Promise<Entry<Out> | undefined> {
    const bytes = this.#keyOf(key);
    const deadlineAt = this.context.engine.deadlineOf(UPDATE, options);
    let entry = await this.get(key, options);
    for (;;) {
      const next = await change(entry?.value, entry);
      if (next === undefined) return entry;
      const value = await encodeValue(this.#codec, next);
      const answer = await this.context.rpc.kv.txn(
        {
          compare: [new KeyConditions(bytes, () => bytes).modRevision('=', entry?.modRevision ?? 0)],
          // A lease that the key has is kept.
          success: [
            { requestPut: { key: bytes, value, ignoreLease: entry !== undefined } },
            { requestRange: { key: bytes } },
          ],
          failure: [{ requestRange: { key: bytes } }],
        },
        options,
      );
      const range = answer.responses.at(-1)?.responseRange;
      const kv = range?.kvs[0];
      entry = kv === undefined ? undefined : await this.#reader.read(kv);
      if (answer.succeeded) return entry;
      if (this.context.engine.ports.clock.now() > deadlineAt) {
        throw new ConflictError(
          `the key ${JSON.stringify(entry?.key)} was changed by others again and again`,
        );
      }
    }
  }

  /** The entries below the prefix, all of one revision: iterate over them, or take them as an array or a map. */
  list(options: ListOptions = {}): Listing<Out> {
    const query = this.#queryOf(options);
    return new Listing(
      () => pagesOf(this.context.rpc, this.context.abilities, query, readOptions(options) ?? {}),
      this.#reader,
    );
  }

  /** The keys below the prefix, without their values. */
  async keys(options: ListOptions = {}): Promise<string[]> {
    const query = { ...this.#queryOf(options), keysOnly: true };
    const keys: string[] = [];
    for await (const { kvs } of pagesOf(
      this.context.rpc,
      this.context.abilities,
      query,
      readOptions(options) ?? {},
    )) {
      for (const kv of kvs) keys.push(this.#reader.key(kv));
    }
    return keys;
  }

  /** The number of keys below the prefix. */
  async count(options: ListOptions = {}): Promise<number> {
    const { key, rangeEnd } = this.#queryOf(options);
    const request = { key, rangeEnd, revision: options.revision ?? 0, countOnly: true };
    return (await this.context.rpc.kv.range(request, readOptions(options))).count;
  }

  #queryOf(options: ListOptions): RangeQuery {
    const sortBy = options.sortBy ?? 'key';
    const sortTarget = SORT_TARGETS[sortBy] as SortTarget | undefined;
    if (sortTarget === undefined) throw invalidArgument(`sortBy ${JSON.stringify(sortBy)} is not known`);
    const range = this.#rangeOf(options.startsWith);
    return {
      key: options.from === undefined ? range.key : this.#keyOf(options.from),
      rangeEnd: options.to === undefined ? range.rangeEnd : this.#keyOf(options.to),
      limit: options.limit,
      revision: options.revision,
      sortTarget,
      isDescending: options.order === 'descending',
      serializable: options.serializable,
      minModRevision: options.minModRevision,
      maxModRevision: options.maxModRevision,
    };
  }

  #rangeOf(startsWith: Key | undefined): KeyRange {
    return rangeOfPrefix(startsWith === undefined ? this.#prefix : this.#keyOf(startsWith));
  }

  /** The changes below the prefix, or of one key. */
  watch(options: WatchOptions = {}): Watch<Out> {
    const { only, from, signal, previous } = options;
    const range =
      options.key === undefined
        ? this.#rangeOf(options.startsWith)
        : { key: this.#keyOf(options.key), rangeEnd: new Uint8Array(0) };
    const filters = only === undefined ? [] : [only === 'put' ? FilterType.NODELETE : FilterType.NOPUT];
    return new Watch(
      this.context,
      { ...range, filters, prevKv: previous ?? false },
      from ?? 0,
      this.#reader,
      signal,
    );
  }

  /** The keys below the prefix as a local map that follows the cluster. Resolves when it has its first state. */
  follow(options: FollowOptions = {}): Promise<Follow<Out>> {
    const { startsWith } = options;
    const source: FollowSource<Out> = {
      list: (signal) => this.list({ startsWith, signal }).withRevision(),
      watch: (from, signal) => this.watch({ startsWith, from, signal }),
    };
    return new Follow(this.context, source).start(options.signal);
  }

  /**
   * Runs `body` on the keys of one revision and then writes what it has put, if nothing of what it read has changed
   * meanwhile; otherwise runs it again. Gives what `body` gives.
   */
  transaction<R>(
    body: (keys: TransactionKeys<Out, In>) => Promise<R>,
    options: CallOptions = {},
  ): Promise<R> {
    return transact(this.context, (attempt) => body(new TransactionKeys(attempt, this.format)), options);
  }

  /** Conditions on a key, for `txn`. */
  key(key: Key): KeyConditions<In> {
    return new KeyConditions(this.#keyOf(key), (value) => encodeNow(this.#codec, value));
  }

  /** Operations on these keys for `txn`. */
  get ops(): Operations<Out, In> {
    return new Operations(this.format);
  }
}

const UPDATE = { path: '', isRepeatable: false, needsLeader: true, isOpenEnded: false };

function putFields({ lease, previous, keepLease }: PutOptions): PutFields {
  return { lease: leaseId(lease), prevKv: previous === true, ignoreLease: keepLease === true };
}

/** A member answers a serializable read without a leader. */
function readOptions(options: GetOptions | undefined): CallOptions | undefined {
  return options?.serializable === true ? { requireLeader: false, ...options } : options;
}
