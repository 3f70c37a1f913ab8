/**
 * The clock by which leases expire, in milliseconds. It stops while no lease could have been renewed: without a known
 * leader, while the leader cannot apply entries or must wait for a silent follower, and while the process was paused (a gap between two readings). Leases may
 * expire late, but never early.
 */
export class LeaseClock {
  readonly #gapMs: number;
  #lastMs: number;
  #time = 0;
  #isHeld = true;

  /** Readings are never `gapMs` apart while the process runs. The clock starts at 0 and stopped. */
  constructor(nowMs: number, gapMs: number) {
    this.#lastMs = nowMs;
    this.#gapMs = gapMs;
  }

  /** Lease time at `nowMs` of a clock that never goes back. */
  read(nowMs: number): number {
    const passed = nowMs - this.#lastMs;
    this.#lastMs = nowMs;
    if (!this.#isHeld && passed < this.#gapMs) this.#time += passed;
    return this.#time;
  }

  /** Stops or restarts the clock. */
  hold(isHeld: boolean, nowMs: number): void {
    this.read(nowMs);
    this.#isHeld = isHeld;
  }
}
