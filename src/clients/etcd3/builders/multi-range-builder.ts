/** Reads many keys. */
import type { KeyPrefix } from '../key-prefix.ts';
import { SortOrder, SortTarget } from '../messages/enums.ts';
import type { IRangeRequest, IRangeResponse } from '../messages/kv.ts';
import { type Rangable, Range, ZERO_KEY } from '../range.ts';
import type { KVClient } from '../rpc/kv-client.ts';
import { assertWithin } from './names.ts';
import { RangeBuilder } from './range-builder.ts';

export class MultiRangeBuilder extends RangeBuilder<{ [key: string]: string }> {
  /** Selects all keys by default. */
  constructor(kv: KVClient, namespace: KeyPrefix) {
    super(kv, namespace);
    this.all();
  }

  prefix(value: string | Buffer): this {
    return this.inRange(Range.prefix(value));
  }

  inRange(r: Rangable): this {
    const { start, end } = Range.from(r);
    this.request.key = start;
    this.request.range_end = end;
    return this;
  }

  all(): this {
    this.request.key = ZERO_KEY;
    this.request.range_end = ZERO_KEY;
    return this;
  }

  /** Limits the number of keys. `Infinity` means no limit. */
  limit(count: number): this {
    this.request.limit = Number.isFinite(count) ? count : 0;
    return this;
  }

  sort(target: keyof typeof SortTarget, order: keyof typeof SortOrder): this {
    assertWithin(SortTarget, target, 'sort order in client.get().sort(...)');
    assertWithin(SortOrder, order, 'sort order in client.get().sort(...)');
    this.request.sort_target = SortTarget[target];
    this.request.sort_order = SortOrder[order];
    return this;
  }

  /** Counts the keys, ignoring the limit. */
  async count(): Promise<number> {
    return Number((await this.run({ count_only: true })).count);
  }

  async keys(encoding: BufferEncoding = 'utf8'): Promise<string[]> {
    return (await this.keyBuffers()).map((key) => key.toString(encoding));
  }

  async keyBuffers(): Promise<Buffer[]> {
    const { kvs } = await this.run({ keys_only: true });
    return kvs.map(({ key }) => key);
  }

  /** Resolves with the parsed values. Rejects if one is not valid JSON. */
  json(): Promise<{ [key: string]: unknown }> {
    return this.#values((value) => JSON.parse(value.toString()) as unknown);
  }

  strings(encoding: BufferEncoding = 'utf8'): Promise<{ [key: string]: string }> {
    return this.#values((value) => value.toString(encoding));
  }

  /** Resolves with the values as numbers. A value that is not numeric gives NaN. */
  numbers(): Promise<{ [key: string]: number }> {
    return this.#values((value) => Number(value.toString()));
  }

  buffers(): Promise<{ [key: string]: Buffer }> {
    return this.#values((value) => value);
  }

  protected createPromise(): Promise<{ [key: string]: string }> {
    return this.strings();
  }

  /** Keys are as they are called inside the namespace. */
  protected override async run(more?: IRangeRequest): Promise<IRangeResponse> {
    const response = await super.run(more);
    if (this.namespace.bytes.length === 0) return response;
    const kvs = response.kvs.map((kv) => ({ ...kv, key: this.namespace.strip(kv.key) }));
    return { ...response, kvs };
  }

  async #values<T>(convert: (value: Buffer) => T): Promise<{ [key: string]: T }> {
    const { kvs } = await this.run();
    // A key may be called __proto__.
    return Object.fromEntries(kvs.map(({ key, value }) => [key.toString(), convert(value)]));
  }
}
