/**
 * Runs bcrypt in the thread pool, because a hash takes about 60 ms and must not block the main thread. Log
 * writes need the pool too, so hashing uses at most half of it, and at most one thread per CPU. Further
 * hashes are queued.
 */
import { availableParallelism } from 'node:os';
import type { PasswordHasher } from '../platform/index.js';
import { encodeLossless } from '../stdx/index.js';
import { loadPackage } from './runtime/load-package.js';

const { compare, hash } = loadPackage<typeof import('bcrypt')>('bcrypt');

/** libuv's pool size if `UV_THREADPOOL_SIZE` is not set. */
const POOL_THREADS_DEFAULT = 4;

/** A password need not be UTF-8. */
const bytesOf = (password: string): Buffer => Buffer.from(encodeLossless(password));

export function bcryptHasher(cost: number): PasswordHasher {
  const poolThreads = Number(process.env['UV_THREADPOOL_SIZE']) || POOL_THREADS_DEFAULT;
  const turns = new Turns(Math.max(1, Math.min(availableParallelism(), Math.floor(poolThreads / 2))));
  return {
    hash: async (password) => new TextEncoder().encode(await turns.run(() => hash(bytesOf(password), cost))),
    matches: (password, stored) => {
      const text = new TextDecoder('latin1').decode(stored);
      return turns.run(() => compare(bytesOf(password), text));
    },
  };
}

/** Limits the number of concurrent tasks, and runs the rest in arrival order. */
export class Turns {
  #free: number;
  readonly #waiting: (() => void)[] = [];

  constructor(atOnce: number) {
    this.#free = atOnce;
  }

  async run<T>(work: () => Promise<T>): Promise<T> {
    if (this.#free > 0) this.#free--;
    else await new Promise<void>((resolve) => void this.#waiting.push(resolve));
    try {
      return await work();
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#free++;
      else next();
    }
  }
}
