/** The service Maintenance by its messages. */
import type { CallOptions } from '../call-options.ts';
import type {
  IAlarmRequest,
  IAlarmResponse,
  IDefragmentResponse,
  IDowngradeRequest,
  IDowngradeResponse,
  IHashKVRequest,
  IHashKVResponse,
  IHashResponse,
  IMoveLeaderRequest,
  IMoveLeaderResponse,
  ISnapshotResponse,
  IStatusResponse,
} from '../messages/maintenance.ts';
import type { ICallable } from './connections.ts';
import type { IDuplexStream, IResponseStream } from './message-channel.ts';
import { openStream } from './open-stream.ts';

export class MaintenanceClient {
  readonly #client: ICallable;

  constructor(client: ICallable) {
    this.#client = client;
  }

  alarm(req: IAlarmRequest, options?: CallOptions): Promise<IAlarmResponse> {
    return this.#client.exec('Maintenance', 'alarm', req, options);
  }

  status(options?: CallOptions): Promise<IStatusResponse> {
    return this.#client.exec('Maintenance', 'status', {}, options);
  }

  defragment(options?: CallOptions): Promise<IDefragmentResponse> {
    return this.#client.exec('Maintenance', 'defragment', {}, options);
  }

  hash(options?: CallOptions): Promise<IHashResponse> {
    return this.#client.exec('Maintenance', 'hash', {}, options);
  }

  hashKV(req: IHashKVRequest, options?: CallOptions): Promise<IHashKVResponse> {
    return this.#client.exec('Maintenance', 'hashKV', req, options);
  }

  async snapshot(options?: CallOptions): Promise<IResponseStream<ISnapshotResponse>> {
    const stream = openStream(this.#client, 'Maintenance', 'snapshot', options);
    stream.write({});
    stream.end();
    return stream as IDuplexStream<unknown, ISnapshotResponse>;
  }

  moveLeader(req: IMoveLeaderRequest, options?: CallOptions): Promise<IMoveLeaderResponse> {
    return this.#client.exec('Maintenance', 'moveLeader', req, options);
  }

  downgrade(req: IDowngradeRequest, options?: CallOptions): Promise<IDowngradeResponse> {
    return this.#client.exec('Maintenance', 'downgrade', req, options);
  }
}
