/**
 * Runs bcrypt in the thread pool, because a hash takes about 60 ms and must not block the main thread. Hashing
 * uses its share of the pool, and at most one thread per CPU. Further hashes are queued.
 */

import { createHmac, randomBytes } from 'node:crypto';
import { availableParallelism } from 'node:os';
import type { PasswordHasher } from '../../base/platform/index.ts';
import { encodeLossless } from '../../base/stdx/index.ts';
import { loadPackage } from './runtime/load-package.ts';
import { threadPool } from './thread-pool.ts';

const { compare, hash } = loadPackage<typeof import('bcrypt')>('bcrypt');

/** One turn in this many goes to the oldest task. */
const OLDEST_EACH = 4;
/** A task keeps its call in memory, so those whose callers have left are dropped after this many new ones. */
const SWEEP_EACH = 64;
/** The most passwords that are remembered as correct. The least recently used one is forgotten first. */
const REMEMBERED_MAX = 10_000;

/** A password need not be UTF-8. */
const bytesOf = (password: string): Buffer => Buffer.from(encodeLossless(password));

export function bcryptHasher(cost: number): PasswordHasher {
  const turns = new Turns(Math.min(availableParallelism(), threadPool.slotsOf('hash')));
  const matches = remembering((password, stored) =>
    threadPool.run('hash', () => compare(bytesOf(password), new TextDecoder('latin1').decode(stored))),
  );
  return {
    hash: async (password) =>
      new TextEncoder().encode(
        await turns.run(() => threadPool.run('hash', () => hash(bytesOf(password), cost))),
      ),
    // A remembered password waits for its turn too. Otherwise a guess could be judged by whether it is answered at once.
    matches: async (password, stored, hasLeft) =>
      (await turns.run(() => matches(password, stored), hasLeft)) === true,
  };
}

type Matches = (password: string, stored: Uint8Array) => Promise<boolean>;

/**
 * Remembers correct passwords. etcd's Go client logs in before each new stream, so after an outage the renewals of all leases
 * would wait for bcrypt. Only a keyed digest is kept. It covers the stored hash, so it is of no use once the password has changed.
 */
export function remembering(matches: Matches, rememberedMax = REMEMBERED_MAX): Matches {
  const key = randomBytes(32);
  const correct = new Set<string>();
  return async (password, stored) => {
    const hmac = createHmac('sha256', key).update(`${stored.length}:`).update(stored);
    const digest = hmac.update(bytesOf(password)).digest('base64');
    if (!correct.delete(digest) && !(await matches(password, stored))) return false;
    correct.add(digest);
    if (correct.size > rememberedMax) correct.delete(correct.values().next().value!);
    return true;
  };
}

interface Waiting {
  hasLeft(): boolean;
  resolve(hasTurn: boolean): void;
}

/**
 * Limits the number of concurrent tasks. In a queue that is longer than its callers wait, the oldest caller is always about
 * to leave, so arrival order would waste every turn. Most turns therefore go to the newest. The others keep a patient
 * caller from waiting for ever.
 */
export class Turns {
  #free: number;
  #givenCount = 0;
  #queuedCount = 0;
  #waiting: Waiting[] = [];

  constructor(atOnce: number) {
    this.#free = atOnce;
  }

  /** Resolves with undefined if the caller has left before its turn. */
  async run<T>(work: () => Promise<T>, hasLeft = (): boolean => false): Promise<T | undefined> {
    if (this.#free > 0) this.#free--;
    else if (!(await new Promise((resolve) => this.#queue({ hasLeft, resolve })))) return undefined;
    try {
      return await work();
    } finally {
      this.#passOn();
    }
  }

  #queue(waiting: Waiting): void {
    this.#waiting.push(waiting);
    if (++this.#queuedCount % SWEEP_EACH !== 0) return;
    this.#waiting = this.#waiting.filter(({ hasLeft, resolve }) => !hasLeft() || void resolve(false));
  }

  #passOn(): void {
    const isOldest = this.#givenCount % OLDEST_EACH === 0;
    while (this.#waiting.length > 0) {
      const next = (isOldest ? this.#waiting.shift() : this.#waiting.pop())!;
      const hasTurn = !next.hasLeft();
      next.resolve(hasTurn);
      if (hasTurn) return void this.#givenCount++;
    }
    this.#free++;
  }
}
