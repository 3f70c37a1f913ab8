/**
 * Shares libuv's thread pool, so that the write-ahead log and the backend always find a thread. All other work that can take
 * long goes through here. A thread cannot be taken back, so a call keeps its slot until it ends, even if nobody waits for it.
 */

/** libuv's size if `UV_THREADPOOL_SIZE` is not set. */
const THREADS_DEFAULT = 4;
/** One for the log, and one for the backend's commits. */
const THREADS_RESERVED = 2;

/** Name lookups, password hashes, reads of cold pages, and files outside the data directory. */
export type PoolUse = 'lookup' | 'hash' | 'prefetch' | 'file';

export class ThreadPool {
  /** The most calls of all uses together, and of one use, so that one that hangs leaves threads for the others. */
  readonly slots: number;
  readonly slotsPerUse: number;
  readonly #running = new Map<PoolUse, number>();
  /** The uses take turns, in the order of this map. */
  readonly #waiting = new Map<PoolUse, (() => void)[]>();
  #runningCount = 0;

  constructor(threads: number) {
    this.slots = Math.max(1, threads - THREADS_RESERVED);
    this.slotsPerUse = Math.ceil(this.slots / 2);
  }

  /** Runs `work` once a slot is free. It must use one thread at a time, and settle when that has finished. */
  async run<T>(use: PoolUse, work: () => Promise<T>): Promise<T> {
    await new Promise<void>((resolve) => {
      const queue = this.#waiting.get(use) ?? [];
      queue.push(resolve);
      this.#waiting.set(use, queue);
      this.#admit();
    });
    try {
      return await work();
    } finally {
      this.#count(use, -1);
      this.#admit();
    }
  }

  #admit(): void {
    for (const [use, queue] of this.#waiting) {
      if (this.#runningCount === this.slots) return;
      if (this.#running.get(use) === this.slotsPerUse) continue;
      this.#count(use, 1);
      queue.shift()!();
      this.#waiting.delete(use);
      if (queue.length > 0) this.#waiting.set(use, queue);
    }
  }

  #count(use: PoolUse, change: number): void {
    this.#running.set(use, (this.#running.get(use) ?? 0) + change);
    this.#runningCount += change;
  }
}

/** A process has one pool, however many members run in it. */
export const threadPool = new ThreadPool(Number(process.env['UV_THREADPOOL_SIZE']) || THREADS_DEFAULT);
