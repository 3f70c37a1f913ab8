/**
 * Chooses the connections whose calls may queue in the server (`call-queue.ts`). A client has to be told so before its
 * burst, so each place is a promise of memory, and only so many can be given.
 */
import type { Clock, Timer } from '../../../base/platform/index.ts';
import { PLACE_BYTES, PLACE_REVIEW_MS } from './limits.ts';

export interface PlaceHolder {
  /** The memory of the calls in its queue. */
  readonly queuedBytes: number;
  /** True if its client is about to need the queue. */
  readonly isBusy: boolean;
  onPlaceLost(): void;
}

export interface QueuePlacesParts {
  readonly clock: Clock;
  /** See `ServerOptions`. */
  spareBytes(): number;
  /** Is called for each call that does not fit into its queue. Returns its status. */
  refuse(): { readonly code: number; readonly message: string };
}

export class QueuePlaces {
  readonly parts: QueuePlacesParts;
  /** The oldest comes first. */
  readonly #holders = new Set<PlaceHolder>();
  #review: Timer | undefined;

  constructor(parts: QueuePlacesParts) {
    this.parts = parts;
  }

  /** Returns false if there is no free place, and none that is unused. */
  take(holder: PlaceHolder): boolean {
    if (!this.#makeRoom(PLACE_BYTES)) return false;
    this.#holders.add(holder);
    if (this.#holders.size === 1) this.#reviewLater();
    return true;
  }

  leave(holder: PlaceHolder): void {
    this.#holders.delete(holder);
    if (this.#holders.size === 0) this.#review?.cancel();
  }

  /** A holder with calls in its queue keeps its place, because it would lose its connection with it. */
  #makeRoom(bytes: number): boolean {
    let leftBytes = this.parts.spareBytes() - bytes;
    for (const { queuedBytes } of this.#holders) leftBytes -= Math.max(0, PLACE_BYTES - queuedBytes);
    for (const holder of this.#holders) {
      if (leftBytes >= 0) break;
      if (holder.queuedBytes > 0 || (bytes > 0 && holder.isBusy)) continue;
      this.leave(holder);
      holder.onPlaceLost();
      leftBytes += PLACE_BYTES;
    }
    return leftBytes >= 0;
  }

  /** The data and other connections may have taken the memory meanwhile. */
  #reviewLater(): void {
    this.#review = this.parts.clock.setTimer(PLACE_REVIEW_MS, () => {
      this.#reviewLater();
      this.#makeRoom(0);
    });
  }
}
