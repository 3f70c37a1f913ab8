/** A function whose reads and writes are one step: it is run again if others came between. */
import { DeleteBuilder } from '../builders/delete-builder.ts';
import { PutBuilder } from '../builders/put-builder.ts';
import { SingleRangeBuilder } from '../builders/single-range-builder.ts';
import type { CallOptions } from '../call-options.ts';
import { STMConflictError } from '../errors.ts';
import type { KeyPrefix } from '../key-prefix.ts';
import { Isolation } from '../messages/enums.ts';
import { toBuffer } from '../range.ts';
import { KVClient } from '../rpc/kv-client.ts';
import { Attempt } from './attempt.ts';

export interface ISTMOptions {
  /** How often the function is retried after a conflict. Default: 3. */
  retries: number;
  /** Keys to fetch in one request before the function runs. */
  prefetch: string[];
  /** Default: `SerializableSnapshot`. */
  isolation: Isolation;
  callOptions?: CallOptions | undefined;
}

const DEFAULTS: ISTMOptions = { retries: 3, prefetch: [], isolation: Isolation.SerializableSnapshot };

export class SoftwareTransaction {
  readonly #options: ISTMOptions;
  readonly #prefix: KeyPrefix;
  readonly #servers: KVClient;
  /** Talks to the present attempt. */
  #kv: KVClient;

  constructor(options: Partial<ISTMOptions>, prefix: KeyPrefix, servers: KVClient) {
    this.#options = { ...DEFAULTS, ...options };
    this.#prefix = prefix;
    this.#servers = servers;
    this.#kv = servers;
  }

  /** Resolves with what the function returns. Rejects with {@link STMConflictError} after too many conflicts. */
  async transact<T>(fn: (tx: this) => T | PromiseLike<T>): Promise<T> {
    const { retries, prefetch, isolation, callOptions } = this.#options;
    for (let run = 0; run <= retries; run++) {
      const attempt = new Attempt(this.#servers, isolation, callOptions);
      this.#kv = new KVClient(attempt);
      const wanted = prefetch.map((key) => attempt.read(this.#prefix.apply({ key: toBuffer(key) })));
      await Promise.all(wanted);
      const result = await fn(this);
      if (await attempt.commit()) return result;
    }
    throw new STMConflictError();
  }

  get(key: string | Buffer): SingleRangeBuilder {
    return new SingleRangeBuilder(this.#kv, this.#prefix, key);
  }

  put(key: string | Buffer): PutBuilder {
    return new PutBuilder(this.#kv, this.#prefix, key);
  }

  delete(): DeleteBuilder {
    return new DeleteBuilder(this.#kv, this.#prefix);
  }
}
