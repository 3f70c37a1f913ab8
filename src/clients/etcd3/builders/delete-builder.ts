/** Deletes keys. */
import type { CallOptions } from '../call-options.ts';
import type { KeyPrefix } from '../key-prefix.ts';
import type { IKeyValue } from '../messages/common.ts';
import type { IDeleteRangeRequest, IDeleteRangeResponse, IRequestOp } from '../messages/kv.ts';
import { type Rangable, Range, toBuffer, ZERO_KEY } from '../range.ts';
import type { KVClient } from '../rpc/kv-client.ts';
import type { IOperation } from './operation.ts';
import { Thenable } from './thenable.ts';

export class DeleteBuilder extends Thenable<IDeleteRangeResponse> implements IOperation {
  readonly #kv: KVClient;
  readonly #namespace: KeyPrefix;
  #request: IDeleteRangeRequest = {};
  #callOptions: CallOptions | undefined;

  constructor(kv: KVClient, namespace: KeyPrefix) {
    super();
    this.#kv = kv;
    this.#namespace = namespace;
  }

  key(value: string | Buffer): this {
    this.#request = { key: toBuffer(value) };
    return this;
  }

  prefix(value: string | Buffer): this {
    return this.range(Range.prefix(value));
  }

  range(range: Range): this {
    this.#request = { key: range.start, range_end: range.end };
    return this;
  }

  all(): this {
    this.#request = { key: ZERO_KEY, range_end: ZERO_KEY };
    return this;
  }

  inRange(r: Rangable): this {
    return this.range(Range.from(r));
  }

  options(options: CallOptions | undefined): this {
    this.#callOptions = options;
    return this;
  }

  /** Deletes the keys, and resolves with their previous values. */
  async getPrevious(): Promise<IKeyValue[]> {
    return (await this.#run({ prev_kv: true })).prev_kvs;
  }

  exec(): Promise<IDeleteRangeResponse> {
    return this.#run({});
  }

  async op(): Promise<IRequestOp> {
    return { request_delete_range: this.#namespace.apply(this.#request) };
  }

  protected createPromise(): Promise<IDeleteRangeResponse> {
    return this.exec();
  }

  #run(more: IDeleteRangeRequest): Promise<IDeleteRangeResponse> {
    return this.#kv.deleteRange(this.#namespace.apply({ ...this.#request, ...more }), this.#callOptions);
  }
}
