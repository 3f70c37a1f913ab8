/** Everything one can do with the keys that begin with a prefix. */
import { ComparatorBuilder, type comparator, type compareTarget } from './builders/comparator-builder.ts';
import { DeleteBuilder } from './builders/delete-builder.ts';
import { MultiRangeBuilder } from './builders/multi-range-builder.ts';
import { PutBuilder } from './builders/put-builder.ts';
import { SingleRangeBuilder } from './builders/single-range-builder.ts';
import { WatchBuilder } from './builders/watch-builder.ts';
import { Election } from './coordination/election.ts';
import { type ILeaseOptions, Lease } from './coordination/lease.ts';
import { Lock } from './coordination/lock.ts';
import { type Rangable, Range, toBuffer } from './range.ts';
import type { KVClient } from './rpc/kv-client.ts';
import type { LeaseClient } from './rpc/lease-client.ts';
import { WatchClient } from './rpc/watch-client.ts';
import { inside, type Scope } from './scope.ts';
import { type ISTMOptions, SoftwareTransaction } from './stm/software-transaction.ts';

export class Namespace {
  readonly prefix: Buffer;
  /** The raw gRPC services. They do not apply the namespace's prefix. */
  readonly kv: KVClient;
  readonly leaseClient: LeaseClient;
  readonly watchClient: WatchClient;
  readonly #scope: Scope;

  constructor(scope: Scope) {
    this.#scope = scope;
    this.prefix = scope.prefix.bytes;
    this.kv = scope.kv;
    this.leaseClient = scope.leaseClient;
    this.watchClient = new WatchClient(scope.connections);
  }

  /** Reads a key. */
  get(key: string | Buffer): SingleRangeBuilder {
    return new SingleRangeBuilder(this.kv, this.#scope.prefix, key);
  }

  /** Reads many keys: all, unless the builder is given a prefix or a range. */
  getAll(): MultiRangeBuilder {
    return new MultiRangeBuilder(this.kv, this.#scope.prefix);
  }

  put(key: string | Buffer): PutBuilder {
    return new PutBuilder(this.kv, this.#scope.prefix, key);
  }

  delete(): DeleteBuilder {
    return new DeleteBuilder(this.kv, this.#scope.prefix);
  }

  /** Grants a lease of `ttl` seconds, which is renewed until it is revoked or released. */
  lease(ttl: number, options?: ILeaseOptions): Lease {
    return new Lease(this.#scope, ttl, options);
  }

  lock(key: string | Buffer): Lock {
    return new Lock(this.#scope, key);
  }

  /** Creates a software transaction: a function whose reads and writes are atomic. */
  stm(options: Partial<ISTMOptions> = {}): SoftwareTransaction {
    return new SoftwareTransaction(options, this.#scope.prefix, this.kv);
  }

  /** Begins a transaction with a comparison. */
  if(
    key: string | Buffer,
    column: keyof typeof compareTarget,
    cmp: keyof typeof comparator,
    value: string | Buffer | number,
  ): ComparatorBuilder {
    return new ComparatorBuilder(this.kv, this.#scope.prefix).and(key, column, cmp, value);
  }

  watch(): WatchBuilder {
    return new WatchBuilder(this.#scope);
  }

  range(r: Rangable): Range {
    return Range.from(r);
  }

  /** A namespace below a further prefix. */
  namespace(prefix: string | Buffer): Namespace {
    return new Namespace(inside(this.#scope, toBuffer(prefix)));
  }

  /** A leader that dies is replaced after `ttl` seconds. Default: 60. */
  election(name: string, ttl?: number): Election {
    return new Election(this.#scope, name, ttl);
  }
}
