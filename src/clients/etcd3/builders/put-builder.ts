/** Writes a key. */
import type { CallOptions } from '../call-options.ts';
import type { KeyPrefix } from '../key-prefix.ts';
import type { IKeyValue, IResponseHeader } from '../messages/common.ts';
import type { IPutRequest, IPutResponse, IRequestOp } from '../messages/kv.ts';
import { toBuffer } from '../range.ts';
import type { KVClient } from '../rpc/kv-client.ts';
import type { IOperation } from './operation.ts';
import { Thenable } from './thenable.ts';

export class PutBuilder extends Thenable<IPutResponse> implements IOperation {
  readonly #kv: KVClient;
  readonly #namespace: KeyPrefix;
  readonly #request: IPutRequest;
  #lease: number | string | Promise<string | number> | undefined;
  #callOptions: CallOptions | undefined;

  constructor(kv: KVClient, namespace: KeyPrefix, key: string | Buffer) {
    super();
    this.#kv = kv;
    this.#namespace = namespace;
    this.#request = { key: toBuffer(key) };
  }

  value(value: string | Buffer | number): this {
    this.#request.value = toBuffer(value);
    return this;
  }

  /** Attaches the key to this lease. */
  lease(lease: number | string | Promise<string | number>): this {
    this.#lease = lease;
    return this;
  }

  /** Keeps the key's current lease. */
  ignoreLease(): this {
    this.#request.ignore_lease = true;
    return this;
  }

  options(options: CallOptions | undefined): this {
    this.#callOptions = options;
    return this;
  }

  /** Writes the key, and resolves with its previous value. */
  async getPrevious(): Promise<IKeyValue & { header: IResponseHeader }> {
    const { prev_kv, header } = await this.#run({ prev_kv: true });
    return { ...prev_kv, header };
  }

  /** Updates the key's revision without changing its value. */
  async touch(): Promise<IPutResponse> {
    delete this.#request.value;
    return this.#run({ ignore_value: true });
  }

  exec(): Promise<IPutResponse> {
    return this.#run({});
  }

  async op(): Promise<IRequestOp> {
    return { request_put: await this.#complete({}) };
  }

  protected createPromise(): Promise<IPutResponse> {
    return this.exec();
  }

  async #run(more: IPutRequest): Promise<IPutResponse> {
    return this.#kv.put(await this.#complete(more), this.#callOptions);
  }

  async #complete(more: IPutRequest): Promise<IPutRequest> {
    const lease = this.#lease === undefined ? {} : { lease: await this.#lease };
    return this.#namespace.apply({ ...this.#request, ...more, ...lease });
  }
}
