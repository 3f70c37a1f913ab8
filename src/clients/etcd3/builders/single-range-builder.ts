/** Reads one key. */
import type { KeyPrefix } from '../key-prefix.ts';
import { toBuffer } from '../range.ts';
import type { KVClient } from '../rpc/kv-client.ts';
import { RangeBuilder } from './range-builder.ts';

export class SingleRangeBuilder extends RangeBuilder<string | null> {
  constructor(kv: KVClient, namespace: KeyPrefix, key: string | Buffer) {
    super(kv, namespace);
    this.request = { key: toBuffer(key), limit: 1 };
  }

  /** Resolves with the parsed value, or null if the key does not exist. Rejects if it is not valid JSON. */
  async json(): Promise<unknown> {
    const value = await this.string();
    return value === null ? null : JSON.parse(value);
  }

  async string(encoding: BufferEncoding = 'utf8'): Promise<string | null> {
    const value = await this.buffer();
    return value === null ? null : value.toString(encoding);
  }

  /** Resolves with the value as a number: NaN if it is not numeric, null if the key does not exist. */
  async number(): Promise<number | null> {
    const value = await this.string();
    return value === null ? null : Number(value);
  }

  async buffer(): Promise<Buffer | null> {
    const { kvs } = await this.run();
    return kvs[0]?.value ?? null;
  }

  async exists(): Promise<boolean> {
    const { kvs } = await this.run({ keys_only: true });
    return kvs.length > 0;
  }

  protected createPromise(): Promise<string | null> {
    return this.string();
  }
}
