/**
 * bcrypt in the thread pool: a hash takes some 60 ms, which the main thread must not. The log's writes need the pool,
 * too, so that no more than half of it hashes, nor more threads than there are processors; later hashes wait for a
 * turn.
 */
import { availableParallelism } from 'node:os';
import type { PasswordHasher } from '../platform/index.js';
import { loadPackage } from './load-package.js';

const { compare, hash } = loadPackage<typeof import('bcrypt')>('bcrypt');

/** libuv's threads without the variable. */
const POOL_THREADS_DEFAULT = 4;

export function bcryptHasher(cost: number): PasswordHasher {
  const poolThreads = Number(process.env['UV_THREADPOOL_SIZE']) || POOL_THREADS_DEFAULT;
  const turns = new Turns(Math.max(1, Math.min(availableParallelism(), Math.floor(poolThreads / 2))));
  return {
    hash: async (password) => new TextEncoder().encode(await turns.run(() => hash(password, cost))),
    matches: (password, stored) => {
      const text = new TextDecoder('latin1').decode(stored);
      return turns.run(() => compare(password, text));
    },
  };
}

/** Lets so much work run at a time, and the rest in the order in which it came. */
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
