/** The service Cluster by its messages. */
import type { CallOptions } from '../call-options.ts';
import type {
  IMemberAddRequest,
  IMemberAddResponse,
  IMemberListRequest,
  IMemberListResponse,
  IMemberPromoteRequest,
  IMemberPromoteResponse,
  IMemberRemoveRequest,
  IMemberRemoveResponse,
  IMemberUpdateRequest,
  IMemberUpdateResponse,
} from '../messages/cluster.ts';
import type { ICallable } from './connections.ts';

export class ClusterClient {
  readonly #client: ICallable;

  constructor(client: ICallable) {
    this.#client = client;
  }

  memberAdd(req: IMemberAddRequest, options?: CallOptions): Promise<IMemberAddResponse> {
    return this.#client.exec('Cluster', 'memberAdd', req, options);
  }

  memberRemove(req: IMemberRemoveRequest, options?: CallOptions): Promise<IMemberRemoveResponse> {
    return this.#client.exec('Cluster', 'memberRemove', req, options);
  }

  memberUpdate(req: IMemberUpdateRequest, options?: CallOptions): Promise<IMemberUpdateResponse> {
    return this.#client.exec('Cluster', 'memberUpdate', req, options);
  }

  memberList(req: IMemberListRequest, options?: CallOptions): Promise<IMemberListResponse> {
    return this.#client.exec('Cluster', 'memberList', req, options);
  }

  memberPromote(req: IMemberPromoteRequest, options?: CallOptions): Promise<IMemberPromoteResponse> {
    return this.#client.exec('Cluster', 'memberPromote', req, options);
  }
}
