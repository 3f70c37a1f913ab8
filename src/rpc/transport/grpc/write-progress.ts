/**
 * Tells whether the writes of a whole server have stalled. It counts completed writes and ignores how long each has waited,
 * because writes also wait for seconds in a healthy server that many connections keep busy.
 */
import type { Clock } from '../../../base/platform/index.ts';
import { Status } from '../../../base/stdx/index.ts';
import type { CallCounters } from './call-counters.ts';
import { BACKLOG_REVIEW_MS } from './limits.ts';

/** With these codes a write was refused or given up. Any other code is its result. */
const UNDONE: readonly number[] = [
  Status.CANCELLED,
  Status.UNKNOWN,
  Status.DEADLINE_EXCEEDED,
  Status.RESOURCE_EXHAUSTED,
  Status.UNAVAILABLE,
];

export interface WriteProgressParts {
  readonly clock: Pick<Clock, 'now'>;
  readonly counters: CallCounters;
  /** The paths of the methods that write. */
  readonly paths: readonly string[];
  /** Writes have stalled after so long without progress. It must be longer than an election. */
  readonly stallMs: number;
  /** True if the server knows that more than an election is wrong, so that there is no need to wait so long. */
  readonly isImpaired?: () => boolean;
  /** True if so many writes are slow because the server's time goes into them. More of them at once would only reach their deadlines. */
  readonly isBusy?: (waitingCount: number) => boolean;
}

export class WriteProgress {
  /** The extra streams of all connections. Each one keeps its own part up to date. */
  extraStreamCount = 0;
  readonly #parts: WriteProgressParts;
  #askedAt = Number.NEGATIVE_INFINITY;
  /** When a write was last completed, and how many were done then. */
  #markedAt = 0;
  #markedCount = 0;

  constructor(parts: WriteProgressParts) {
    this.#parts = parts;
  }

  isWrite(path: string): boolean {
    return this.#parts.paths.includes(path);
  }

  isBusyWith(waitingCount: number): boolean {
    return this.#parts.isBusy?.(waitingCount) === true;
  }

  /** Connections ask this regularly while many of their writes wait. A time in which none asks does not count as a stall. */
  isStalled(): boolean {
    const { clock, stallMs, isImpaired } = this.#parts;
    const now = clock.now();
    const doneCount = this.#doneCount();
    if (now - this.#askedAt > BACKLOG_REVIEW_MS || doneCount > this.#markedCount) {
      this.#markedAt = now;
      this.#markedCount = doneCount;
    }
    this.#askedAt = now;
    return now - this.#markedAt >= stallMs || isImpaired?.() === true;
  }

  #doneCount(): number {
    let sum = 0;
    for (const [path, { handled }] of this.#parts.counters.methods()) {
      if (!this.isWrite(path)) continue;
      for (const [code, count] of handled.entries()) if (!UNDONE.includes(code)) sum += count;
    }
    return sum;
  }
}
