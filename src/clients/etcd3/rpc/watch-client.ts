/** The service Watch by its messages. */
import type { CallOptions } from '../call-options.ts';
import type { IWatchRequest, IWatchResponse } from '../messages/watch.ts';
import type { ICallable } from './connections.ts';
import type { IDuplexStream } from './message-channel.ts';
import { openStream } from './open-stream.ts';

export class WatchClient {
  readonly #client: ICallable;

  constructor(client: ICallable) {
    this.#client = client;
  }

  async watch(options?: CallOptions): Promise<IDuplexStream<IWatchRequest, IWatchResponse>> {
    return openStream(this.#client, 'Watch', 'watch', options) as IDuplexStream<
      IWatchRequest,
      IWatchResponse
    >;
  }
}
