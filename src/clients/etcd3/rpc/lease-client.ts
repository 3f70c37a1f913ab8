/** The service Lease by its messages. */
import type { CallOptions } from '../call-options.ts';
import type {
  ILeaseGrantRequest,
  ILeaseGrantResponse,
  ILeaseKeepAliveRequest,
  ILeaseKeepAliveResponse,
  ILeaseLeasesResponse,
  ILeaseRevokeRequest,
  ILeaseRevokeResponse,
  ILeaseTimeToLiveRequest,
  ILeaseTimeToLiveResponse,
} from '../messages/lease.ts';
import type { ICallable } from './connections.ts';
import type { IDuplexStream } from './message-channel.ts';
import { openStream } from './open-stream.ts';

export class LeaseClient {
  readonly #client: ICallable;

  constructor(client: ICallable) {
    this.#client = client;
  }

  leaseGrant(req: ILeaseGrantRequest, options?: CallOptions): Promise<ILeaseGrantResponse> {
    return this.#client.exec('Lease', 'leaseGrant', req, options);
  }

  leaseRevoke(req: ILeaseRevokeRequest, options?: CallOptions): Promise<ILeaseRevokeResponse> {
    return this.#client.exec('Lease', 'leaseRevoke', req, options);
  }

  async leaseKeepAlive(
    options?: CallOptions,
  ): Promise<IDuplexStream<ILeaseKeepAliveRequest, ILeaseKeepAliveResponse>> {
    return openStream(this.#client, 'Lease', 'leaseKeepAlive', options) as IDuplexStream<
      ILeaseKeepAliveRequest,
      ILeaseKeepAliveResponse
    >;
  }

  leaseTimeToLive(req: ILeaseTimeToLiveRequest, options?: CallOptions): Promise<ILeaseTimeToLiveResponse> {
    return this.#client.exec('Lease', 'leaseTimeToLive', req, options);
  }

  leaseLeases(options?: CallOptions): Promise<ILeaseLeasesResponse> {
    return this.#client.exec('Lease', 'leaseLeases', {}, options);
  }
}
