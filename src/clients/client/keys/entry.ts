/** A key as it was at some revision. */
import type { KeyValue } from '../../../rpc/wire/index.ts';
import { InvalidValueError, withCallerStack } from '../errors.ts';
import { jsonOf, serializable } from '../json.ts';
import { type Codec, isPromise } from './codec.ts';
import { decodeKey } from './key.ts';

/** A key with its value and revisions. In JSON, `lease` is a decimal string. */
export interface Entry<V> {
  /** The key, without the prefix of the keyspace that read it. */
  readonly key: string;
  /** Reading this throws an `InvalidValueError` if the stored value cannot be decoded. */
  readonly value: V;
  /** The error that reading `value` would throw. Absent if the value is valid. */
  readonly error?: InvalidValueError;
  /** The revision at which the key was created. */
  readonly createRevision: number;
  /** The revision of the last put. */
  readonly modRevision: number;
  /** The number of puts since the key was created, starting at 1. */
  readonly version: number;
  /** The id of the key's lease, or 0n if it has none. */
  readonly lease: bigint;
}

/** One bad value harms only its reader: it throws when it is looked at, and not when it comes by. */
class InvalidEntry<V> implements Entry<V> {
  readonly key: string;
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
  readonly lease: bigint;
  readonly error: InvalidValueError;

  constructor(key: string, kv: KeyValue, cause: unknown) {
    this.key = key;
    this.createRevision = kv.createRevision;
    this.modRevision = kv.modRevision;
    this.version = kv.version;
    this.lease = kv.lease;
    this.error = new InvalidValueError(key, cause instanceof Error ? cause.message : String(cause), cause);
  }

  get value(): V {
    throw withCallerStack(this.error);
  }

  toJSON(): unknown {
    return jsonOf(this);
  }
}

function entryWith<V>(key: string, kv: KeyValue, value: V): Entry<V> {
  return serializable({
    key,
    value,
    createRevision: kv.createRevision,
    modRevision: kv.modRevision,
    version: kv.version,
    lease: kv.lease,
  });
}

/** How the keys below a prefix are read: `skip` bytes of each key are the prefix. */
export class EntryReader<V> {
  readonly #codec: Codec<V, never>;
  readonly #skip: number;

  constructor(codec: Codec<V, never>, skip: number) {
    this.#codec = codec;
    this.#skip = skip;
  }

  key(kv: KeyValue): string {
    return decodeKey(kv.key, this.#skip);
  }

  /** `key` may be given if it is known. */
  read(kv: KeyValue, key: string = this.key(kv)): Entry<V> | Promise<Entry<V>> {
    try {
      const value = this.#codec.decode(kv.value);
      if (!isPromise(value)) return entryWith(key, kv, value);
      return value.then(
        (later) => entryWith(key, kv, later),
        (error: unknown) => new InvalidEntry<V>(key, kv, error),
      );
    } catch (error) {
      return new InvalidEntry<V>(key, kv, error);
    }
  }

  /** All of them, in order; at once, unless the codec takes its time. */
  readAll(kvs: readonly KeyValue[]): Entry<V>[] | Promise<Entry<V>[]> {
    const entries = kvs.map((kv) => this.read(kv));
    return entries.some(isPromise) ? Promise.all(entries) : (entries as Entry<V>[]);
  }
}
