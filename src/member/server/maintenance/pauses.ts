/** The pauses of a loop that runs in the background until it is stopped. */
import type { Clock, Timer } from '../../../base/platform/index.ts';

export class Pauses {
  readonly #clock: Clock;
  #timer: Timer | undefined;
  #resolve: (() => void) | undefined;
  isStopped = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Resolves after `ms`, or earlier at {@link wake} or {@link stop}. Only one pause may be in progress. */
  wait(ms: number): Promise<void> {
    return new Promise((resolve) => {
      if (this.isStopped) return resolve();
      this.#resolve = resolve;
      this.#timer = this.#clock.setTimer(ms, resolve);
    });
  }

  wake(): void {
    this.#timer?.cancel();
    this.#resolve?.();
  }

  stop(): void {
    this.isStopped = true;
    this.wake();
  }
}
