/** A lock: a key that only its holder may create, and that ends with the holder's lease. */
import { ComparatorBuilder } from '../builders/comparator-builder.ts';
import { PutBuilder } from '../builders/put-builder.ts';
import type { CallOptions } from '../call-options.ts';
import { EtcdLockFailedError } from '../errors.ts';
import type { Scope } from '../scope.ts';
import { Lease } from './lease.ts';

const TTL_DEFAULT = 30;

export class Lock {
  readonly #scope: Scope;
  readonly #key: string | Buffer;
  #ttl = TTL_DEFAULT;
  #lease: Lease | undefined;
  #callOptions: CallOptions | undefined;

  constructor(scope: Scope, key: string | Buffer) {
    this.#scope = scope;
    this.#key = key;
  }

  /** Sets the seconds after which the lock is freed if its holder dies. Default: 30. */
  ttl(seconds: number): this {
    if (this.#lease !== undefined) throw new Error('Cannot set a lock TTL after acquiring the lock');
    this.#ttl = seconds;
    return this;
  }

  options(options: CallOptions): this {
    this.#callOptions = options;
    return this;
  }

  /** Rejects with {@link EtcdLockFailedError} if another client holds the lock. */
  async acquire(): Promise<this> {
    const { kv, prefix } = this.#scope;
    const lease = new Lease(this.#scope, this.#ttl, this.#callOptions);
    try {
      const { succeeded } = await new ComparatorBuilder(kv, prefix)
        .and(this.#key, 'Create', '==', 0)
        .then(new PutBuilder(kv, prefix, this.#key).value('').lease(lease.grant()))
        .options(this.#callOptions)
        .commit();
      if (!succeeded) throw new EtcdLockFailedError(`Failed to acquire a lock on ${this.#key}`);
    } catch (error) {
      // Whatever became of the request, the lock is not held by this lease.
      await lease.revoke().catch(() => {});
      this.#lease ??= lease;
      throw error;
    }
    this.#lease = lease;
    return this;
  }

  /** The id of the lock's lease; null before the first attempt to acquire it. */
  async leaseId(): Promise<string | null> {
    return this.#lease === undefined ? null : this.#lease.grant();
  }

  async release(): Promise<void> {
    if (this.#lease === undefined) throw new Error('Attempted to release a lock which was not acquired');
    await this.#lease.revoke(this.#callOptions);
  }

  /** Holds the lock while the function runs. */
  async do<T>(fn: () => T | Promise<T>): Promise<T> {
    await this.acquire();
    try {
      return await fn();
    } finally {
      await this.release();
    }
  }
}
