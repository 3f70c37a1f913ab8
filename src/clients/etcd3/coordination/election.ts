/** Elections: one of the candidates leads. */
import { MultiRangeBuilder } from '../builders/multi-range-builder.ts';
import { inside, type Scope } from '../scope.ts';
import { Campaign } from './campaign.ts';
import { ElectionObserver, isNested } from './election-observer.ts';

const TTL_DEFAULT = 60;

export class Election {
  /** The prefix of all elections' keys within a namespace. */
  static readonly prefix = 'election';
  readonly name: string;
  readonly #ttl: number;
  readonly #scope: Scope;

  /** A leader that dies is replaced after `ttl` seconds. */
  constructor(scope: Scope, name: string, ttl: number = TTL_DEFAULT) {
    this.name = name;
    this.#ttl = ttl;
    this.#scope = inside(scope, Buffer.from(`${Election.prefix}/${name}/`));
  }

  campaign(value: string | Buffer): Campaign {
    return new Campaign(this.#scope, value, this.#ttl);
  }

  /** The leader's value; undefined without one. */
  leader(encoding?: BufferEncoding): Promise<string | undefined>;
  leader(encoding: 'buffer'): Promise<Buffer | undefined>;
  async leader(encoding: BufferEncoding | 'buffer' = 'utf8'): Promise<string | Buffer | undefined> {
    const { kv, prefix } = this.#scope;
    const { kvs } = await new MultiRangeBuilder(kv, prefix).sort('Create', 'Ascend').limit(1).exec();
    const value = kvs[0] === undefined || isNested(kvs[0]) ? undefined : kvs[0].value;
    return encoding === 'buffer' ? value : value?.toString(encoding);
  }

  /** Resolves when the observer knows the leader. */
  observe(): Promise<ElectionObserver> {
    return new ElectionObserver(this.#scope).start();
  }
}
