/**
 * The simulated time. It stands still by itself, so that a lease does not lapse while a test thinks; it passes while a
 * request is under way and for a moment after it, so that its consequences arrive, and as far as the test says. No real
 * clock is used: the same calls make the same run.
 */
import type { EventQueue, SimHost } from '../sim/index.js';

/** The consequences of a change (events of watches, answers of followers) have come by then. */
const AFTERMATH_MS = 200;
/** Events between two turns of the real event loop, so that the test's own timers are heard. */
const EVENTS_PER_TURN = 2000;

interface Wait {
  readonly until: number;
  readonly done: () => void;
}

export interface TimeParts {
  readonly queue: EventQueue;
  readonly touched: Set<SimHost>;
  /** Resolves when everything that promises hold back has run. */
  readonly settle: () => Promise<void>;
  /** Lets the real event loop take a turn. */
  readonly turn: () => Promise<void>;
}

export class Time {
  readonly #parts: TimeParts;
  #requests = 0;
  #quietFrom = 0;
  #waits: Wait[] = [];
  #isRunning = false;
  #isOver = false;

  constructor(parts: TimeParts) {
    this.#parts = parts;
  }

  get now(): number {
    return this.#parts.queue.now;
  }

  /** A request is under way until the returned function is called. */
  begin(): () => void {
    this.#requests++;
    this.#go();
    let isOpen = true;
    return () => {
      if (!isOpen) return;
      isOpen = false;
      this.#requests--;
      this.#quietFrom = this.now + AFTERMATH_MS;
    };
  }

  /** Resolves when so much time has passed. */
  pass(ms: number): Promise<void> {
    return new Promise((done) => {
      this.#waits.push({ until: this.now + ms, done });
      this.#waits.sort((a, b) => a.until - b.until);
      this.#go();
    });
  }

  /** Nothing happens any more. */
  stop(): void {
    this.#isOver = true;
    for (const { done } of this.#waits.splice(0)) done();
  }

  #go(): void {
    if (this.#isRunning || this.#isOver) return;
    this.#isRunning = true;
    void this.#run();
  }

  async #run(): Promise<void> {
    const { queue, touched, settle, turn } = this.#parts;
    await settle();
    for (let events = 1; !this.#isOver; events++) {
      const next = queue.nextTime ?? Number.POSITIVE_INFINITY;
      const wait = this.#waits[0];
      if (wait !== undefined && wait.until <= next) {
        queue.passUntil(wait.until);
        this.#waits.shift();
        wait.done();
        await settle();
        continue;
      }
      if (wait === undefined && this.#requests === 0 && next > this.#quietFrom) {
        // A client that was answered in this very turn may ask again.
        await turn();
        if (this.#waits.length > 0 || this.#requests > 0) continue;
        this.#isRunning = false;
        return;
      }
      queue.step();
      await settle();
      // The simulator checks them after every event; here the test is not about consensus.
      touched.clear();
      if (events % EVENTS_PER_TURN === 0) await turn();
    }
  }
}
