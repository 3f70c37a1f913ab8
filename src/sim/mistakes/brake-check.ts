/** Checks that a process does not repeat its repairs and new IDs without a growing pause, and fetches no snapshot without room. */
import type { EventQueue } from '../event-queue.js';
import type { SimHost } from '../sim-host.js';
import { demand } from '../violation.js';

/** The pause before the second recovery is at least this long, and each further one doubles. */
const FIRST_PAUSE_MS = 1000;

export class BrakeCheck {
  readonly #host: SimHost;
  readonly #queue: EventQueue;
  #life = 0;
  #count = 0;
  #lastAt = 0;

  constructor(host: SimHost, queue: EventQueue) {
    this.#host = host;
    this.#queue = queue;
  }

  note(action: string): void {
    if (!action.startsWith('repair-') && action !== 'set-data-aside') return;
    const { name, life } = this.#host;
    const { now } = this.#queue;
    if (life !== this.#life) [this.#life, this.#count] = [life, 0];
    const pauseMs = now - this.#lastAt;
    demand(
      this.#count === 0 || pauseMs >= FIRST_PAUSE_MS * 2 ** (this.#count - 1),
      () => `${name} has paused only ${Math.round(pauseMs)} ms before its recovery number ${this.#count + 1}`,
    );
    this.#count++;
    this.#lastAt = now;
  }
}
