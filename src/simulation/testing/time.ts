/**
 * The simulated time. It stands still by itself, so that a lease does not expire while a test thinks. It passes while a request
 * is in progress and for a moment after it, so that its consequences arrive, and as far as the test says. No real clock decides
 * what happens: the same calls make the same run.
 */
import type { EventQueue, SimHost } from '../sim/index.ts';
import type { Waits } from './waits.ts';

/** The consequences of a change (events of watches, responses of followers) have arrived by then. */
const AFTERMATH_MS = 200;
/** Events between two turns of the real event loop, so that the test's own timers are heard. */
const EVENTS_PER_TURN = 2000;

interface Advance {
  readonly until: number;
  readonly done: () => void;
}

export interface TimeParts {
  readonly queue: EventQueue;
  readonly touched: Set<SimHost>;
  readonly waits: Waits;
  /** Resolves when everything that promises hold back has run. */
  readonly settle: () => Promise<void>;
  /** Lets the real event loop take a turn. */
  readonly turn: () => Promise<void>;
}

export class Time {
  readonly #parts: TimeParts;
  #requests = 0;
  #quietFrom = 0;
  #advances: Advance[] = [];
  #isRunning = false;
  #isOver = false;
  /** A timer of the program has fired. If its requests had an aftermath, a loop with a timer would keep time running. */
  #isTimerDriven = false;

  constructor(parts: TimeParts) {
    this.#parts = parts;
  }

  get now(): number {
    return this.#parts.queue.now;
  }

  /** Time passes until the returned function is called. */
  begin(): () => void {
    this.#requests++;
    this.#go();
    let isOpen = true;
    return () => {
      if (!isOpen) return;
      isOpen = false;
      this.#requests--;
      if (!this.#isTimerDriven) this.#quietFrom = this.now + AFTERMATH_MS;
    };
  }

  /** Lets what has been sent arrive. */
  nudge(): void {
    this.#quietFrom = this.now + AFTERMATH_MS;
    this.#go();
  }

  /** Looks again at what is waited for. No time passes. */
  wake(): void {
    this.#go();
  }

  noteProgramTimer(): void {
    this.#isTimerDriven = true;
  }

  /** Resolves when so much time has passed. */
  pass(ms: number): Promise<void> {
    return new Promise((done) => {
      this.#advances.push({ until: this.now + ms, done });
      this.#advances.sort((a, b) => a.until - b.until);
      this.#go();
    });
  }

  /** Nothing happens any more. */
  stop(): void {
    this.#isOver = true;
    this.#parts.waits.onRunning();
    for (const { done } of this.#advances.splice(0)) done();
  }

  #go(): void {
    if (this.#isRunning || this.#isOver) return;
    this.#isRunning = true;
    this.#parts.waits.onRunning();
    void this.#run();
  }

  async #run(): Promise<void> {
    const { queue, touched, waits, settle, turn } = this.#parts;
    await settle();
    for (let events = 1; !this.#isOver; events++) {
      const next = queue.nextTime ?? Number.POSITIVE_INFINITY;
      const advance = this.#advances[0];
      if (advance !== undefined && advance.until <= next) {
        queue.passUntil(advance.until);
        this.#advances.shift();
        this.#isTimerDriven = false;
        advance.done();
        await settle();
        continue;
      }
      const isQuiet = (): boolean => this.#advances.length === 0 && this.#requests === 0;
      if (isQuiet() && next > this.#quietFrom) {
        // A client that got its response in this very turn may ask again.
        await turn();
        if (this.#isOver || !isQuiet() || (queue.nextTime ?? next) <= this.#quietFrom) continue;
        this.#isRunning = false;
        this.#isTimerDriven = false;
        waits.onStandstill();
        return;
      }
      if (advance === undefined) waits.onUnaskedTime(Math.min(next - this.now, Number.MAX_SAFE_INTEGER));
      queue.step();
      await settle();
      // The simulator checks them after every event; here the test is not about consensus.
      touched.clear();
      if (events % EVENTS_PER_TURN === 0) await turn();
    }
  }
}
