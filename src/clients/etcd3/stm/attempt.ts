/** One run of a software transaction: reads are remembered to be compared, writes wait for the end. */
import type { CallOptions } from '../call-options.ts';
import { CompareResult, CompareTarget, Isolation } from '../messages/enums.ts';
import type {
  ICompare,
  IDeleteRangeRequest,
  IPutRequest,
  IRangeRequest,
  IRangeResponse,
} from '../messages/kv.ts';
import type { ICallable } from '../rpc/connections.ts';
import type { KVClient } from '../rpc/kv-client.ts';
import { WriteSet } from './write-set.ts';

const NOT_IN_READS = [
  'revision',
  'min_mod_revision',
  'max_mod_revision',
  'min_create_revision',
  'max_create_revision',
];
const NOT_IN_WRITES = ['prev_kv'];

/** Stands in for the servers while the transaction's function runs. */
export class Attempt implements ICallable {
  readonly #kv: KVClient;
  readonly #isolation: Isolation;
  readonly #callOptions: CallOptions | undefined;
  readonly #reads = new Map<string, Promise<IRangeResponse>>();
  readonly #writes = new WriteSet();
  /** Of the first read. */
  #revision: Promise<string> | undefined;

  constructor(kv: KVClient, isolation: Isolation, callOptions: CallOptions | undefined) {
    this.#kv = kv;
    this.#isolation = isolation;
    this.#callOptions = callOptions;
  }

  async exec<R>(_service: string, method: string, params: unknown): Promise<R> {
    switch (method) {
      case 'range':
        return (await this.read(params as IRangeRequest)) as R;
      case 'put':
        refuse(params as object, NOT_IN_WRITES, 'put');
        this.#writes.put(params as IPutRequest);
        return {} as R;
      default:
        refuse(params as object, NOT_IN_WRITES, 'delete');
        this.#writes.delete(params as IDeleteRangeRequest);
        return { deleted: '1', prev_kvs: [] } as R;
    }
  }

  async read(request: IRangeRequest): Promise<IRangeResponse> {
    refuse(request, NOT_IN_READS, 'read');
    const key = request.key!;
    const written = this.#writes.find(key);
    if (written === null) return responseOf([]);
    if (written !== undefined && written.ignore_value !== true) {
      return responseOf([{ key, value: written.value ?? Buffer.alloc(0) }]);
    }
    const name = key.toString('latin1');
    let read = this.#reads.get(name);
    if (read === undefined) {
      read = this.#fetch(key);
      this.#reads.set(name, read);
    }
    return read;
  }

  /** Resolves with whether all was as it had been read. */
  async commit(): Promise<boolean> {
    const compare = [...(await this.#readComparisons()), ...(await this.#writeComparisons())];
    const success = this.#writes.operations;
    if (compare.length === 0 && success.length === 0) return true;
    const { succeeded } = await this.#kv.txn({ compare, success, failure: [] }, this.#callOptions);
    return succeeded;
  }

  async #fetch(key: Buffer): Promise<IRangeResponse> {
    const isOfOneRevision =
      this.#isolation === Isolation.SerializableSnapshot || this.#isolation === Isolation.Serializable;
    if (isOfOneRevision && this.#revision !== undefined) {
      return this.#kv.range({ key, revision: await this.#revision }, this.#callOptions);
    }
    const read = this.#kv.range({ key }, this.#callOptions);
    this.#revision ??= read.then(({ header }) => header.revision);
    // The read itself rejects, too.
    this.#revision.catch(() => {});
    return read;
  }

  async #readComparisons(): Promise<ICompare[]> {
    if (this.#isolation === Isolation.ReadCommitted) return [];
    const reads = [...this.#reads].map(async ([name, read]) => ({
      key: Buffer.from(name, 'latin1'),
      target: CompareTarget.Mod,
      result: CompareResult.Equal,
      mod_revision: (await read).kvs[0]?.mod_revision ?? 0,
    }));
    return Promise.all(reads);
  }

  async #writeComparisons(): Promise<ICompare[]> {
    if (this.#isolation !== Isolation.SerializableSnapshot || this.#revision === undefined) return [];
    const next = String(BigInt(await this.#revision) + 1n);
    return this.#writes.ranges.map(({ start, end }) => ({
      key: start,
      range_end: end,
      target: CompareTarget.Mod,
      result: CompareResult.Less,
      mod_revision: next,
    }));
  }
}

function refuse(request: object, fields: readonly string[], kind: string): void {
  const found = fields.find((field) => field in request);
  if (found === undefined) return;
  throw new Error(`"${found}" is not supported in ${kind} requests within STM transactions`);
}

function responseOf(kvs: { key: Buffer; value: Buffer }[]): IRangeResponse {
  return { kvs, more: false, count: String(kvs.length) } as unknown as IRangeResponse;
}
