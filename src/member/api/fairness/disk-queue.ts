/**
 * Holds the calls that need a record from the disk. A few wait for their loads. The others wait for their turn, within the memory
 * for queues, so that one client's cold reads neither fill the memory nor starve another's.
 */
import { FairQueue, type FairQueueOptions, type Waiting } from './fair-queue.ts';
import { LOADING_CALLS_MAX } from './limits.ts';
import type { Share } from './shares.ts';

export class DiskQueue {
  readonly #queue: FairQueue;
  #loadingCount = 0;

  constructor(options: Omit<FairQueueOptions, 'reason'>) {
    this.#queue = new FairQueue({ ...options, reason: 'read-queue' });
  }

  /** Runs the call again later. `subscribe` gets a function to call when that is worthwhile. */
  wait(share: Share, waiting: Waiting, subscribe: (wake: () => void) => void): void {
    if (this.#isFull) return this.#queue.add(share, waiting);
    this.#loadingCount++;
    waiting.call.enter?.('read');
    subscribe(() => {
      this.#loadingCount--;
      if (!waiting.call.finished) waiting.run();
      this.#queue.serve(() => !this.#isFull);
    });
  }

  get #isFull(): boolean {
    return this.#loadingCount >= LOADING_CALLS_MAX;
  }
}
