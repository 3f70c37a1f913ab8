/**
 * Checks that a process waits for a growing time before it repeats a repair or takes another new ID, and that it
 * fetches no snapshot without enough free disk space.
 */
import type { EventQueue } from '../event-queue.ts';
import { REPAIR_TRANSFER } from '../program/program-host.ts';
import { demand } from '../violation.ts';
import type { Machine } from './site.ts';

/** The pause before the second recovery is at least this long, and each further one doubles. */
const FIRST_PAUSE_MS = 1000;
/** A snapshot that was requested while there was enough free disk space begins to arrive within this time. */
const TRANSFER_BEGINS_MS_MAX = 3000;

export class BackoffCheck {
  readonly #machine: Machine;
  readonly #queue: EventQueue;
  #life = 0;
  #count = 0;
  #lastAt = 0;

  constructor(machine: Machine, queue: EventQueue) {
    this.#machine = machine;
    this.#queue = queue;
  }

  note(action: string): void {
    const { name, life } = this.#machine.host;
    const { now } = this.#queue;
    const isFull = now - this.#machine.fullSince > TRANSFER_BEGINS_MS_MAX;
    demand(
      action !== REPAIR_TRANSFER || !isFull,
      () => `${name} fetches a snapshot although its volume is full`,
    );
    if (!action.startsWith('repair-') && action !== 'set-data-aside') return;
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
