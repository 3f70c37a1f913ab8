/**
 * The consumers of a queue race for its oldest item, and a lost race costs the cluster a write like one that is won. So a consumer
 * that has lost pauses for a random time. Losses widen the window of that time and wins narrow it, until few consumers meet.
 */
import { decodeKey } from '../keys/key.ts';

/**
 * Windows are counted in races, so that they suit the speed of the cluster. They settle where one race in three is lost. The
 * widest keeps about a hundred consumers apart, whatever they do.
 */
const FIRST_WINDOW = 4;
const WIDEST_WINDOW = 128;
const AFTER_LOSS = 4;
const AFTER_WIN = 0.5;
/** One race can last as long as an election, and is then no measure for the next. */
const WINDOW_MS_MAX = 2000;
/** An idle consumer cannot tell whether its rivals are still there, and an item waits for its pause if they are not. */
export const IDLE_WINDOW_MS_MAX = 500;
/** A client may use any number of queues. It forgets the one with the oldest race. */
const QUEUES_MAX = 1000;

export interface PauseWindow {
  readonly races: number;
  readonly ms: number;
}

export interface Race {
  /** The window at its start, so that the calls of one client that lose together widen it once. */
  readonly window: PauseWindow;
  readonly isWon: boolean;
  /** The consumer had found the queue empty. */
  readonly wasIdle: boolean;
  readonly ms: number;
}

const UNCONTENDED: PauseWindow = { races: 0, ms: 0 };

/** What one client has learned about its rivals. It outlives the `Queue` objects, which callers often create for each call. */
export class Contention {
  readonly #windows = new Map<string, PauseWindow>();

  windowOf(queue: Uint8Array): PauseWindow {
    return this.#windows.get(decodeKey(queue)) ?? UNCONTENDED;
  }

  record(queue: Uint8Array, { window, isWon, wasIdle, ms }: Race): void {
    const name = decodeKey(queue);
    // Consumers that meet after waiting for an item are too many for the work, so a long pause costs little.
    const races = isWon
      ? window.races * AFTER_WIN
      : Math.min(WIDEST_WINDOW, Math.max(wasIdle ? WIDEST_WINDOW : FIRST_WINDOW, window.races * AFTER_LOSS));
    this.#windows.delete(name);
    if (races < 1) return;
    this.#windows.set(name, { races, ms: Math.min(WINDOW_MS_MAX, races * Math.max(1, ms)) });
    if (this.#windows.size > QUEUES_MAX) this.#windows.delete(this.#windows.keys().next().value!);
  }
}
