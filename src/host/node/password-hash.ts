/**
 * Runs bcrypt in the thread pool, because a hash takes about 60 ms and must not block the main thread. Hashing
 * uses its share of the pool, and at most one thread per CPU. Further hashes are queued.
 */

import { createHmac, randomBytes } from 'node:crypto';
import { availableParallelism } from 'node:os';
import type { PasswordHasher } from '../../base/platform/index.js';
import { encodeLossless } from '../../base/stdx/index.js';
import { loadPackage } from './runtime/load-package.js';
import { threadPool } from './thread-pool.js';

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
  const run = <T>(work: () => Promise<T>, hasLeft?: () => boolean): Promise<T | undefined> =>
    turns.run(() => threadPool.run('hash', work), hasLeft);
  return {
    hash: async (password) => new TextEncoder().encode(await run(() => hash(bytesOf(password), cost))),
    matches: remembering(async (password, stored, hasLeft) => {
      const text = new TextDecoder('latin1').decode(stored);
      return (await run(() => compare(bytesOf(password), text), hasLeft)) === true;
    }),
  };
}

type Matches = PasswordHasher['matches'];

/**
 * Remembers correct passwords, and lets concurrent checks of the same one share a comparison. etcd's Go client logs in before each
 * new stream, so after an outage the renewals of all leases would wait for bcrypt. Only a keyed digest is kept. It covers the
 * stored hash, so it is of no use once the password has changed.
 */
export function remembering(matches: Matches, rememberedMax = REMEMBERED_MAX): Matches {
  const key = randomBytes(32);
  const correct = new Set<string>();
  const pending = new Map<string, { callers: (() => boolean)[]; result: Promise<boolean> }>();
  const remember = (digest: string): true => {
    correct.add(digest);
    if (correct.size > rememberedMax) correct.delete(correct.values().next().value!);
    return true;
  };
  return async (password, stored, hasLeft = () => false) => {
    const hmac = createHmac('sha256', key).update(`${stored.length}:`).update(stored);
    const digest = hmac.update(bytesOf(password)).digest('base64');
    if (correct.delete(digest)) return remember(digest);
    const shared = pending.get(digest);
    if (shared !== undefined) {
      shared.callers.push(hasLeft);
      return shared.result;
    }
    const callers = [hasLeft];
    const close = (): void => {
      if (pending.get(digest)?.callers === callers) pending.delete(digest);
    };
    const haveAllLeft = (): boolean => {
      if (!callers.every((each) => each())) return false;
      // A caller that joined a dropped comparison would be told that its password is wrong.
      close();
      return true;
    };
    const result = matches(password, stored, haveAllLeft)
      .then((isCorrect) => isCorrect && remember(digest))
      .finally(close);
    pending.set(digest, { callers, result });
    return result;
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
