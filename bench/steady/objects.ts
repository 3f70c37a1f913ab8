/** The keys of a load, and the requests for them. */
import { randomBytes } from 'node:crypto';
import { encodeUtf8, Prng } from '../../src/base/stdx/index.ts';
import { bytes, type Client, type Keyspace } from '../../src/programs/exports/client.ts';
import { CLIENTS, type Load, PREFIX, SEED, valueSizes } from './loads.ts';

const RESOURCES = 10;
/** The default of Kubernetes' clients. */
const PAGE_KEYS = 500;
const NOISE = randomBytes(4 << 20);

export class Objects {
  /** The folders below {@link PREFIX} that the keys are spread over. */
  readonly resources: readonly string[];
  writtenBytes = 0;
  readonly #client: Client;
  readonly #space: Keyspace<Uint8Array, Uint8Array>;
  readonly #sizes: readonly number[];
  readonly #revisions: Float64Array;
  readonly #random = new Prng(SEED + 1);

  constructor(client: Client, { keys, isProduction }: Load) {
    this.resources = isProduction ? Array.from({ length: RESOURCES }, (_, i) => `kind${i}`) : ['objects'];
    this.#client = client;
    this.#space = client.prefix(PREFIX, bytes);
    this.#sizes = valueSizes(keys);
    this.#revisions = new Float64Array(keys);
  }

  async fill(): Promise<void> {
    const indexes = this.#sizes.keys();
    await Promise.all(
      Array.from({ length: CLIENTS }, async () => {
        for (const index of indexes) await this.put(index);
      }),
    );
  }

  async overwrite(count: number): Promise<void> {
    let left = count;
    await Promise.all(
      Array.from({ length: CLIENTS }, async () => {
        while (left-- > 0) await this.put();
      }),
    );
  }

  async put(index = this.#pick()): Promise<void> {
    const value = this.#valueOf(index);
    this.#revisions[index] = (await this.#space.put(this.#keyOf(index), value)).revision;
    this.writtenBytes += value.length;
  }

  /** As Kubernetes updates: it compares the cached revision, and after a conflict retries with the one that it has read. */
  async update(): Promise<void> {
    const index = this.#pick();
    const [key, value, space] = [this.#keyOf(index), this.#valueOf(index), this.#space];
    for (let isDone = false; !isDone;) {
      const result = await this.#client.txn({
        if: [space.key(key).modRevision('=', this.#revisions[index]!)],
        do: [space.ops.put(key, value)],
        else: [space.ops.get(key)],
      });
      this.#revisions[index] = result.succeeded ? result.revision : result.results[0]!.modRevision;
      isDone = result.succeeded;
    }
    this.writtenBytes += value.length;
  }

  async read(): Promise<void> {
    const key = this.#keyOf(this.#pick());
    if ((await this.#space.get(key)) === undefined) throw new Error(`${key} is missing`);
  }

  /** Reads a resource in pages, all at the revision of the first. */
  async list(): Promise<void> {
    const resource = this.#random.below(this.resources.length);
    const folder = PREFIX + this.resources[resource];
    const range = { rangeEnd: encodeUtf8(`${folder}0`), limit: PAGE_KEYS };
    let page = await this.#client.rpc.kv.range({ ...range, key: encodeUtf8(`${folder}/`) });
    const { revision } = page.header!;
    let count = page.kvs.length;
    while (page.more) {
      page = await this.#client.rpc.kv.range({
        ...range,
        revision,
        key: Uint8Array.of(...page.kvs.at(-1)!.key, 0),
      });
      count += page.kvs.length;
    }
    const expected = Math.ceil((this.#sizes.length - resource) / this.resources.length);
    if (count !== expected) throw new Error(`${folder} has ${count} keys instead of ${expected}`);
  }

  #pick(): number {
    return this.#random.below(this.#sizes.length);
  }

  #keyOf(index: number): string {
    return `${this.resources[index % this.resources.length]}/${index}`;
  }

  /** Random bytes, within a tenth of the key's size. */
  #valueOf(index: number): Uint8Array {
    const length = Math.round(this.#sizes[index]! * (0.9 + this.#random.float() / 5));
    const start = this.#random.below(NOISE.length - length);
    return NOISE.subarray(start, start + length);
  }
}
