/**
 * Tells whether this process is starved: it is held up for much of the time, and not by its own work. A CPU limit, a noisy
 * neighbour and swapping all look like that. The meter costs nothing until a tick is late.
 */
import type { Clock, Processor, Timer } from '../../../base/platform/index.ts';
import { assert } from '../../../base/stdx/index.ts';
import {
  LATE_TICK_MS,
  SAMPLE_MS,
  STARVED_CPU_SHARE,
  STARVED_DELAY_SHARE,
  STARVED_RECENTLY_MS,
  WINDOW_MS,
} from './limits.ts';

export interface Starvation {
  /** The number of starved windows in a row. */
  readonly windows: number;
  /** The share of a core that the process used in the last one. */
  readonly cpuShare: number;
}

export class StarvationMeter {
  readonly #clock: Clock;
  readonly #processor: Processor;
  readonly #onStarved: (starvation: Starvation) => void;
  #timer: Timer | undefined;
  #starvedAt = Number.NEGATIVE_INFINITY;

  /** `onStarved` is called at the end of each starved window. */
  constructor(clock: Clock, processor: Processor, onStarved: (starvation: Starvation) => void) {
    this.#clock = clock;
    this.#processor = processor;
    this.#onStarved = onStarved;
  }

  get wasStarvedRecently(): boolean {
    return this.#clock.now() - this.#starvedAt < STARVED_RECENTLY_MS;
  }

  noteTick(lateMs: number): void {
    if (lateMs >= LATE_TICK_MS && this.#timer === undefined) this.#watch(0);
  }

  stop(): void {
    this.#timer?.cancel();
  }

  /** Samples one window, which follows `windows` starved ones. */
  #watch(windows: number): void {
    assert(this.#timer === undefined, 'one window is sampled at a time');
    const clock = this.#clock;
    const [began, used] = [clock.now(), this.#processor.usedMs()];
    let [sampledAt, delayMs] = [began, 0];
    const sample = (): void => {
      const now = clock.now();
      const lateMs = now - sampledAt - SAMPLE_MS;
      sampledAt = now;
      if (lateMs > SAMPLE_MS) delayMs += lateMs;
      const tookMs = now - began;
      this.#timer = tookMs < WINDOW_MS ? clock.setTimer(SAMPLE_MS, sample) : undefined;
      if (tookMs < WINDOW_MS) return;
      const cpuShare = (this.#processor.usedMs() - used) / tookMs;
      if (delayMs / tookMs < STARVED_DELAY_SHARE || cpuShare > STARVED_CPU_SHARE) return;
      this.#starvedAt = now;
      this.#watch(windows + 1);
      this.#onStarved({ windows: windows + 1, cpuShare });
    };
    this.#timer = clock.setTimer(SAMPLE_MS, sample);
  }
}
