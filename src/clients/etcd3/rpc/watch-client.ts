/** The service Watch by its messages. */
import type { CallOptions } from '../call-options.js';
import type { IWatchRequest, IWatchResponse } from '../messages/watch.js';
import type { ICallable } from './connections.js';
import type { IDuplexStream } from './message-channel.js';
import { openStream } from './open-stream.js';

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
