/**
 * Shares libuv's thread pool, so that the write-ahead log and the backend always find a thread. All other work that can take
 * long goes through here. A thread cannot be taken back, so a call keeps its slot until it ends, even if nobody waits for it.
 * docs/design/thread-pool.md says what happens to each kind of work when it is slow.
 */

/** libuv's size if `UV_THREADPOOL_SIZE` is not set. */
const THREADS_DEFAULT = 4;
/** One for the log, and one for the backend's commits. */
const THREADS_RESERVED = 2;
/** A call that has run for this long may never end. */
const SLOW_CALL_MS = 1000;

/**
 * The part of the threads that each use may take. Files outside the data directory can hang for good, so they get less.
 * `load` reads pages of the database. `compute` is compression, encryption and signatures. `close` frees temporary files.
 */
const SHARES = {
  lookup: 1 / 4,
  'slow-lookup': 1 / 4,
  hash: 1 / 2,
  load: 1 / 2,
  compute: 1 / 2,
  backup: 1 / 4,
  certificates: 1 / 4,
  log: 1 / 4,
  audit: 1 / 4,
  close: 1 / 16,
} as const;

export type PoolUse = keyof typeof SHARES;

export class ThreadPool {
  /** The most calls of all uses together. */
  readonly slots: number;
  readonly #threads: number;
  readonly #running = new Map<PoolUse, number>();
  /** The uses take turns, in the order of this map. */
  readonly #waiting = new Map<PoolUse, (() => void)[]>();
  /** The oldest first. */
  readonly #calls = new Set<{ readonly beganAt: number }>();
  #runningCount = 0;

  constructor(threads: number) {
    this.slots = Math.max(1, threads - THREADS_RESERVED);
    this.#threads = threads;
  }

  get hasSlowCall(): boolean {
    const [oldest] = this.#calls;
    return oldest !== undefined && performance.now() - oldest.beganAt >= SLOW_CALL_MS;
  }

  /** The most calls of one use, so that one that hangs leaves threads for the others. */
  slotsOf(use: PoolUse): number {
    return Math.max(1, Math.floor(this.#threads * SHARES[use]));
  }

  /** Runs `work` as soon as a slot is free. It must use one thread at a time, and settle when that has finished. */
  async run<T>(use: PoolUse, work: () => Promise<T>): Promise<T> {
    if (this.#hasSlot(use)) this.#count(use, 1);
    else {
      await new Promise<void>((resolve) => {
        const queue = this.#waiting.get(use) ?? [];
        queue.push(resolve);
        this.#waiting.set(use, queue);
      });
    }
    const call = { beganAt: performance.now() };
    this.#calls.add(call);
    try {
      return await work();
    } finally {
      this.#calls.delete(call);
      this.#count(use, -1);
      this.#admit();
    }
  }

  #hasSlot(use: PoolUse): boolean {
    return this.#runningCount < this.slots && (this.#running.get(use) ?? 0) < this.slotsOf(use);
  }

  #admit(): void {
    for (const [use, queue] of this.#waiting) {
      if (!this.#hasSlot(use)) continue;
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
