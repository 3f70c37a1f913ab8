/**
 * Keeps slow name lookups from delaying others. The system's resolver needs a thread and cannot be interrupted, so callers
 * share one pending lookup per name, and names whose lookups time out have threads of their own.
 */
import type { ThreadPool } from '../thread-pool.ts';

/** A working name server has responded by then. Members give up a connection after two seconds. */
const SLOW_MS = 250;

/** Far more than the names of a cluster. Clients' certificates can add others. */
const NAMES_MAX = 1000;

type Found = readonly string[];

interface Name {
  /** Present while a lookup is pending. It gives the last good result once that lookup is slow. */
  result?: Promise<Found> | undefined;
  lastGood?: Found | undefined;
  hasTimedOut?: boolean;
}

export class SharedLookups {
  readonly #pool: ThreadPool;
  readonly #slowMs: number;
  /** The least recently used first. */
  readonly #names = new Map<string, Name>();

  constructor(pool: ThreadPool, slowMs = SLOW_MS) {
    this.#pool = pool;
    this.#slowMs = slowMs;
  }

  /** `find` asks the resolver. Its error `ENOTFOUND` is final; after any other, the last good result still counts. */
  get(key: string, find: () => Promise<Found>): Promise<Found> {
    const name = this.#names.get(key) ?? {};
    this.#names.delete(key);
    if (this.#names.size >= NAMES_MAX) this.#forgetOne();
    this.#names.set(key, name);
    name.result ??= this.#begin(name, find);
    return name.result;
  }

  #begin(name: Name, find: () => Promise<Found>): Promise<Found> {
    const lookup = this.#pool.run(name.hasTimedOut ? 'slow-lookup' : 'lookup', () => this.#ask(name, find));
    return new Promise((resolve, reject) => {
      const { lastGood } = name;
      const timer = lastGood && setTimeout(resolve, this.#slowMs, lastGood);
      lookup
        .finally(() => {
          clearTimeout(timer);
          name.result = undefined;
        })
        .then(resolve, reject);
    });
  }

  async #ask(name: Name, find: () => Promise<Found>): Promise<Found> {
    const began = performance.now();
    try {
      name.lastGood = await find();
      name.hasTimedOut = false;
    } catch (error) {
      const isFinal = (error as NodeJS.ErrnoException).code === 'ENOTFOUND';
      name.hasTimedOut = !isFinal && performance.now() - began >= this.#slowMs;
      if (isFinal) name.lastGood = undefined;
      if (name.lastGood === undefined) throw error;
    }
    return name.lastGood;
  }

  #forgetOne(): void {
    for (const [key, { result }] of this.#names)
      if (result === undefined) return void this.#names.delete(key);
  }
}
