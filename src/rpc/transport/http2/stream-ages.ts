/**
 * Distinguishes older streams from newly opened ones by their ids. Only a sample of openings reads the clock,
 * and a stream between two samples counts as being as young as the later one.
 */
import type { Clock } from '../../../base/platform/index.ts';

/** Client streams have odd ids: one opening in 64. */
const SAMPLED_BITS = 127;

export class StreamAges {
  readonly #clock: Pick<Clock, 'now'>;
  readonly #ageMs: number;
  /** All streams up to this id are older than `ageMs`. */
  #oldId = 0;
  /** The last stream that had been opened at `#markedAt`. */
  #markId = 0;
  #markedAt: number;

  constructor(clock: Pick<Clock, 'now'>, ageMs: number) {
    this.#clock = clock;
    this.#ageMs = ageMs;
    this.#markedAt = clock.now();
  }

  /** The peer has opened a stream. */
  opened(id: number): void {
    if ((id & SAMPLED_BITS) === 1) this.#mark(id);
  }

  /** `lastId`: the last one that was opened. */
  isOld(id: number, lastId: number): boolean {
    if (id > this.#oldId) this.#mark(lastId);
    return id <= this.#oldId;
  }

  #mark(lastId: number): void {
    const now = this.#clock.now();
    if (now - this.#markedAt < this.#ageMs) return;
    this.#oldId = this.#markId;
    this.#markId = lastId;
    this.#markedAt = now;
  }
}
