/** Up to release 0.4, background work yielded at fixed rates whenever a write was pending. Released links replay with that. */
import type { Clock } from '../../base/platform/index.js';
import { type BackgroundTask, type MemberCounters, type Pace, Pacing } from '../../member/server/index.js';

const SNAPSHOT_BYTES_PER_MS = (16 * 1024 * 1024) / 1000;

export class OldPacing extends Pacing {
  readonly #clock: Clock;
  readonly #counters: MemberCounters;

  constructor(clock: Clock, counters: MemberCounters) {
    super(clock);
    this.#clock = clock;
    this.#counters = counters;
  }

  override paceOf(task: BackgroundTask): Pace {
    if (task === 'scrub') return (workedMs) => 1 + 20 * workedMs;
    return task === 'snapshot' ? this.#byBytes() : this.#byTime();
  }

  #byTime(): Pace {
    let totalMs = 0;
    return (workedMs) => {
      totalMs += workedMs;
      if (totalMs < 0.5) return 0;
      const restMs = Math.min(10 * totalMs, 40);
      totalMs = 0;
      return this.#counters.pendingProposals() > 0 ? restMs : 0;
    };
  }

  #byBytes(): Pace {
    let busyUntil = Number.NEGATIVE_INFINITY;
    let dueAt = Number.NEGATIVE_INFINITY;
    return (_workedMs, bytes = 0) => {
      const now = this.#clock.now();
      if (this.#counters.pendingProposals() > 0) busyUntil = now + 100;
      dueAt = now >= busyUntil ? now : Math.max(dueAt, now - 20) + bytes / SNAPSHOT_BYTES_PER_MS;
      return Math.max(0, dueAt - now);
    };
  }
}
