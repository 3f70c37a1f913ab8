/** Watch through the proxy: one pool for all callers with equal metadata. */
import type { Metadata, StreamCall } from '../../../../rpc/transport/index.ts';
import { ClientWatchStream } from './client-watch-stream.ts';
import { WatchPool, type WatchPoolParts } from './watch-pool.ts';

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
