/** The service KV by its messages. */
import type { CallOptions } from '../call-options.ts';
import type {
  ICompactionRequest,
  ICompactionResponse,
  IDeleteRangeRequest,
  IDeleteRangeResponse,
  IPutRequest,
  IPutResponse,
  IRangeRequest,
  IRangeResponse,
  ITxnRequest,
  ITxnResponse,
} from '../messages/kv.ts';
import type { ICallable } from './connections.ts';

export class KVClient {
  readonly #client: ICallable;

  constructor(client: ICallable) {
    this.#client = client;
  }

  range(req: IRangeRequest, options?: CallOptions): Promise<IRangeResponse> {
    return this.#client.exec('KV', 'range', req, options);
  }

  put(req: IPutRequest, options?: CallOptions): Promise<IPutResponse> {
    return this.#client.exec('KV', 'put', req, options);
  }

  deleteRange(req: IDeleteRangeRequest, options?: CallOptions): Promise<IDeleteRangeResponse> {
    return this.#client.exec('KV', 'deleteRange', req, options);
  }

  txn(req: ITxnRequest, options?: CallOptions): Promise<ITxnResponse> {
    return this.#client.exec('KV', 'txn', req, options);
  }

  compact(req: ICompactionRequest, options?: CallOptions): Promise<ICompactionResponse> {
    return this.#client.exec('KV', 'compact', req, options);
  }
}
