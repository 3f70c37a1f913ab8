/**
 * Limits the time that clients' large chunks take in one event-loop iteration. Node.js reads up to 2 MiB from every socket before
 * it does anything else, so a few connections could keep heartbeats and health checks waiting for seconds.
 */
import { realImmediate } from '../runtime/deferred-work.ts';

/** An iteration under ordinary load takes a few milliseconds, and a request needs several iterations. */
export const TURN_MS = 20;
/** A turn that has taken too long is followed by up to this many iterations without one. */
const RESTS_MAX = 8;
/** The most connections that get their turn in one iteration. */
const TURNS_MAX = 128;

export interface WaitingInput {
  takeTurn(): void;
}

export class InputTurns {
  readonly #now: () => number;
  readonly #waiting = new Set<WaitingInput>();
  /** When this iteration saw its first large chunk. */
  #startedAt: number | undefined;
  #isFollowing = false;
  #restsLeft = 0;

  constructor(now = (): number => performance.now()) {
    this.#now = now;
  }

  /** True if a large chunk may be handled now. */
  admits(): boolean {
    if (this.#waiting.size > 0) return false;
    if (this.#startedAt !== undefined) return this.#now() - this.#startedAt < TURN_MS;
    this.#startedAt = this.#now();
    this.#follow();
    return true;
  }

  wait(input: WaitingInput): void {
    this.#waiting.add(input);
    this.#follow();
  }

  #follow(): void {
    if (!this.#isFollowing) realImmediate(this.#endIteration);
    this.#isFollowing = true;
  }

  readonly #endIteration = (): void => {
    const now = this.#now();
    const turns = Math.floor((now - (this.#startedAt ?? now)) / TURN_MS);
    this.#restsLeft = turns > 1 ? Math.min(RESTS_MAX, turns) : Math.max(0, this.#restsLeft - 1);
    this.#startedAt = undefined;
    this.#isFollowing = this.#waiting.size > 0;
    if (!this.#isFollowing) return;
    // Each has an immediate of its own, so that the ticks and promises that it leaves count towards the time.
    for (let n = this.#restsLeft > 0 ? 0 : Math.min(TURNS_MAX, this.#waiting.size); n > 0; n--)
      realImmediate(this.#serveNext);
    realImmediate(this.#endIteration);
  };

  readonly #serveNext = (): void => {
    const now = this.#now();
    this.#startedAt ??= now;
    if (now - this.#startedAt >= TURN_MS) return;
    const next = this.#waiting.values().next().value!;
    this.#waiting.delete(next);
    next.takeTurn();
  };
}

/** The servers of one process share its event loop. */
export const inputTurns = new InputTurns();
