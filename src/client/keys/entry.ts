/** A key as it was at some revision. */
import type { KeyValue } from '../../wire/index.js';
import { InvalidValueError } from '../errors.js';
import { type Codec, isPromise } from './codec.js';
import { decodeKey } from './key.js';

export interface Entry<V> {
  /** Below the prefix it was asked for by. */
  readonly key: string;
  /** Throws an `InvalidValueError` if what is stored is not what the codec takes. */
  readonly value: V;
  /** Revision of the put that began the key's present life. */
  readonly createRevision: number;
  /** Revision of the last put. */
  readonly modRevision: number;
  /** Puts in the present life: 1 after the first. */
  readonly version: number;
  /** The lease that the key ends with, 0n without one. */
  readonly lease: bigint;
}

/** One bad value harms only its reader: it throws when it is looked at, and not when it comes by. */
class InvalidEntry<V> implements Entry<V> {
  readonly key: string;
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
  readonly lease: bigint;
  readonly #error: unknown;

  constructor(key: string, kv: KeyValue, error: unknown) {
    this.key = key;
    this.createRevision = kv.createRevision;
    this.modRevision = kv.modRevision;
    this.version = kv.version;
    this.lease = kv.lease;
    this.#error = error;
  }

  get value(): V {
    const error = this.#error;
    throw new InvalidValueError(this.key, error instanceof Error ? error.message : String(error), error);
  }
}

function entryWith<V>(key: string, kv: KeyValue, value: V): Entry<V> {
  return {
    key,
    value,
    createRevision: kv.createRevision,
    modRevision: kv.modRevision,
    version: kv.version,
    lease: kv.lease,
  };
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
