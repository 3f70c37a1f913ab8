/** Watch through the proxy: one pool for all callers with equal metadata. */
import type { Metadata, StreamCall } from '../../../../rpc/transport/index.js';
import { ClientWatchStream } from './client-watch-stream.js';
import { WatchPool, type WatchPoolParts } from './watch-pool.js';

export class WatchProxy {
  readonly #parts: WatchPoolParts;
  readonly #pools = new Map<Metadata, WatchPool>();

  constructor(parts: WatchPoolParts) {
    this.#parts = parts;
  }

  /** `metadata` is the same object for equal metadata. */
  open(call: StreamCall, metadata: Metadata): void {
    let pool = this.#pools.get(metadata);
    if (pool === undefined) {
      pool = new WatchPool(this.#parts, metadata, () => this.#pools.delete(metadata));
      this.#pools.set(metadata, pool);
    }
    new ClientWatchStream(call, pool);
  }
}
