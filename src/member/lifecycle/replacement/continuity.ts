/** Whether this member's cluster has been serving all along, so that no record in the archive may stop it. */
import type { Clock } from '../../../base/platform/index.ts';

/** So long without a leader counts as a full stop. An election or a member's restart takes less. */
export const FULL_STOP_MS = 30_000;

/** It outlives each opening of the member, and ends with the process. */
export class Continuity {
  readonly #clock: Pick<Clock, 'now'>;
  #servedAt = Number.NEGATIVE_INFINITY;
  #ledAt = Number.NEGATIVE_INFINITY;
  #ledSince = 0;

  constructor(clock: Pick<Clock, 'now'>) {
    this.#clock = clock;
  }

  /** Peers pass on this age instead of a flag, with which two members without a leader would confirm each other for ever. */
  get pauseMs(): number {
    return Math.min(Math.ceil(this.#clock.now() - this.#servedAt), FULL_STOP_MS);
  }

  get isUnbroken(): boolean {
    return this.pauseMs < FULL_STOP_MS;
  }

  /** Returns for how long the cluster has had a leader since its last full stop. */
  noteLeader(): number {
    const now = this.#clock.now();
    if (now - this.#ledAt >= FULL_STOP_MS) this.#ledSince = now;
    this.#ledAt = now;
    if (this.isUnbroken) this.#servedAt = now;
    return now - this.#ledSince;
  }

  /** The cluster was serving at this time, and had the right to. */
  confirm(at: number): void {
    this.#servedAt = Math.max(this.#servedAt, at);
  }
}
