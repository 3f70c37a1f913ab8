/** Limits the snapshots that are sent at the same time. Further calls wait, in order. */
import type { Clock, Timer } from '../../../../base/platform/index.ts';
import type { ServerCall } from '../../../../rpc/transport/index.ts';
import { SNAPSHOT_WAIT_MS } from '../limits.ts';

export class SnapshotTurns {
  readonly #clock: Clock;
  readonly #countMax: () => number;
  readonly #waiting = new Map<ServerCall, () => void>();
  #count = 0;
  #timer: Timer | undefined;
  /** True if calls have waited for long. One more may run then, so that a single slow reader blocks nobody. */
  #isOverdue = false;

  constructor(clock: Clock, countMax: () => number) {
    this.#clock = clock;
    this.#countMax = countMax;
  }

  /** Calls `start` when it is the call's turn, unless it is cancelled before. {@link end} must follow. */
  wait(call: ServerCall, start: () => void): void {
    if (call.finished) return;
    this.#waiting.set(call, start);
    call.onCancel = () => {
      if (this.#waiting.delete(call)) this.#serve();
    };
    this.#serve();
  }

  end(): void {
    this.#count--;
    this.#serve();
  }

  #serve(): void {
    for (const [call, start] of this.#waiting) {
      if (this.#count >= this.#countMax() + (this.#isOverdue ? 1 : 0)) break;
      this.#waiting.delete(call);
      this.#count++;
      start();
    }
    if (this.#waiting.size > 0) {
      this.#timer ??= this.#clock.setTimer(SNAPSHOT_WAIT_MS, () => {
        this.#isOverdue = true;
        this.#serve();
      });
      return;
    }
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#isOverdue = false;
  }
}
