/** Keys, transactions, leases and recipes below one prefix. */
import { EXPIRES, OptionRules } from './checks/options.ts';
import { COUNT, checkValue, LEASE, rule, SECONDS } from './checks/values.ts';
import { CALL_OPTIONS, CALL_RULES, type CallOptions } from './engine/call-options.ts';
import { type CodecLike, codecOf, text } from './keys/codec.ts';
import type { ClientContext } from './keys/context.ts';
import type { Key } from './keys/key.ts';
import { Keyspace } from './keys/keyspace.ts';
import { type LeaseLike, leaseId, TXN_OPTIONS } from './keys/options.ts';
import { checkPlan, checkWithin, type Operation, type TxnPlan, type TxnResult, txn } from './keys/txn.ts';
import type { Lease } from './lease/lease.ts';
import type { LeaseOptions } from './lease/leases.ts';
import { Barrier } from './recipes/barrier.ts';
import { Election } from './recipes/election.ts';
import {
  type Lock,
  type LockOptions,
  type Place,
  ReadWriteLock,
  Semaphore,
  takeLock,
} from './recipes/locks.ts';
import { Queue } from './recipes/queue.ts';
import { ServiceRegistry } from './recipes/services.ts';

const LEASE_OPTIONS = new OptionRules({ ...CALL_RULES, ttl: SECONDS }, EXPIRES, ['id']);
const NO_OPTIONS = new OptionRules({}, EXPIRES, ['prefix']);
const PERMITS = rule('a whole number of 1 or more', (value) => COUNT.accepts(value) && value !== 0);

/**
 * Everything that works on keys, confined to a prefix. The prefix also applies to the names of locks, elections and the other
 * recipes. Values are strings; {@link prefix} gives keys with other types.
 */
export class Namespace extends Keyspace<string> {
  /** @internal */
  constructor(context: ClientContext, prefix: Uint8Array) {
    super(context, prefix, text);
  }

  /** A namespace below a further prefix. It shares the client's connections. */
  namespace(prefix: Key): Namespace {
    return new Namespace(this.context, this.format.keyOf(prefix));
  }

  /** Atomically applies `do` if all conditions in `if` hold, and `else` otherwise. */
  async txn<
    const T extends readonly Operation<unknown>[] = [],
    const E extends readonly Operation<unknown>[] = [],
  >(plan: TxnPlan<T, E>, options?: CallOptions): Promise<TxnResult<T, E>> {
    checkPlan(plan);
    TXN_OPTIONS.check('txn', options, this.format.warn);
    if (this.format.prefix.length > 0) {
      const operations: readonly Operation<unknown>[] = [...(plan.do ?? []), ...(plan.else ?? [])];
      checkWithin(
        this.format.all,
        operations.map(({ request }) => request),
      );
    }
    return await txn(this.context, plan, options);
  }

  /** Grants a lease, which the client renews until it is revoked or released. A number stands for `{ ttl }`. */
  async lease(options?: LeaseOptions | number): Promise<Lease> {
    const given = typeof options === 'number' ? { ttl: options } : options;
    LEASE_OPTIONS.check('lease', given, this.format.warn);
    return await this.context.leases.grant(given);
  }

  /** Takes over the renewal of an existing lease. Rejects with the reason `LEASE_NOT_FOUND` if it has expired. */
  async adoptLease(lease: LeaseLike, options: CallOptions = {}): Promise<Lease> {
    checkValue('adoptLease: the lease', lease, LEASE);
    CALL_OPTIONS.check('adoptLease', options, this.format.warn);
    return await this.context.leases.adopt(leaseId(lease), options);
  }

  /** Waits for a lock. It excludes `etcdctl lock` and Go's `concurrency.Mutex` of the same name. */
  async lock(name: Key, options: LockOptions = {}): Promise<Lock> {
    return (await takeLock(this.#placeOf(name), options, true))!;
  }

  /** Like {@link lock}, but resolves with undefined instead of waiting. */
  async tryLock(name: Key, options: LockOptions = {}): Promise<Lock | undefined> {
    return await takeLock(this.#placeOf(name), options, false);
  }

  /** The election with this name. Nothing is sent until one of its methods is called. */
  election(name: Key): Election;
  election(name: Key, options?: unknown): Election {
    NO_OPTIONS.check('election', options, this.format.warn);
    return new Election(this.#placeOf(name));
  }

  /** The semaphore with this name, which admits `limit` holders. */
  semaphore(name: Key, limit: number): Semaphore {
    checkValue('semaphore: the limit', limit, PERMITS);
    return new Semaphore(this.#placeOf(name), limit);
  }

  /** The read-write lock with this name. */
  readWriteLock(name: Key): ReadWriteLock {
    return new ReadWriteLock(this.#placeOf(name));
  }

  /** The barrier with this name. */
  barrier(name: Key): Barrier {
    return new Barrier(this.#placeOf(name));
  }

  /** The queue with this name. Its items are strings, unless a codec or schema is given. */
  queue(name: Key): Queue<string>;
  queue<O, I>(name: Key, codec: CodecLike<O, I>): Queue<O, I>;
  queue<O, I>(name: Key, codec?: CodecLike<O, I>): Queue<O, I> | Queue<string> {
    const place = this.#placeOf(name);
    return codec === undefined ? new Queue(place, text) : new Queue(place, codecOf(codec));
  }

  /** The registry of the service with this name. */
  service<Metadata = unknown>(name: Key): ServiceRegistry<Metadata> {
    return new ServiceRegistry(this.#placeOf(name));
  }

  #placeOf(name: Key): Place {
    return { context: this.context, name: this.format.keyOf(name), skip: this.format.prefix.length };
  }
}
