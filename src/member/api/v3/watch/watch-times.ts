/**
 * Measures how long watch responses take to build and pass to their connection. Each burst is timed as a whole, because
 * reading the clock for each response would be noticeable.
 */
import type { Clock } from '../../../../base/platform/index.ts';
import { BucketHistogram, exponentialBounds } from '../../../../base/stdx/index.ts';

/** etcd's bounds. */
const SECONDS = exponentialBounds(0.001, 2, 14);

export class WatchTimes {
  readonly eventsSeconds = new BucketHistogram(SECONDS);
  readonly perEventSeconds = new BucketHistogram(SECONDS);
  readonly controlSeconds = new BucketHistogram(SECONDS);
  readonly progressSeconds = new BucketHistogram(SECONDS);
  readonly #clock: Pick<Clock, 'now'>;
  #burstBegan: number | undefined;
  /** The counts of the current burst. */
  #responses = 0;
  #events = 0;
  #controls = 0;
  #progresses = 0;

  constructor(clock: Pick<Clock, 'now'>) {
    this.#clock = clock;
  }

  /** A response is about to be made. */
  begin(): void {
    if (this.#burstBegan !== undefined) return;
    this.#burstBegan = this.#clock.now();
    // A microtask runs after the current work and before any other event.
    void Promise.resolve().then(() => this.#endBurst());
  }

  noteEvents(count: number): void {
    this.#responses++;
    this.#events += count;
  }

  noteControl(): void {
    this.#controls++;
  }

  noteProgress(): void {
    this.#progresses++;
  }

  #endBurst(): void {
    const took = (this.#clock.now() - this.#burstBegan!) / 1000;
    const share = took / Math.max(1, this.#responses + this.#controls + this.#progresses);
    if (this.#responses > 0) {
      this.eventsSeconds.observe(share, this.#responses);
      this.perEventSeconds.observe((share * this.#responses) / Math.max(1, this.#events), this.#responses);
    }
    if (this.#controls > 0) this.controlSeconds.observe(share, this.#controls);
    if (this.#progresses > 0) this.progressSeconds.observe(share, this.#progresses);
    this.#burstBegan = undefined;
    this.#responses = this.#events = this.#controls = this.#progresses = 0;
  }
}
