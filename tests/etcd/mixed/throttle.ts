/** Throttles what a relay sends to a member, and can break the first long transfer. */
import { sleep, type Valves } from '../../support/harness/index.ts';

export interface ThrottleOptions {
  /** For each connection. Default: no limit. */
  readonly bytesPerSecond?: number;
  /** The first connection that has carried this many bytes is broken. */
  readonly breakAfterBytes?: number;
}

const LONG_BYTES = 1_000_000;

export class Throttle {
  /** True once a connection was broken. */
  hasBroken = false;
  passedBytes = 0;
  /** The longest time in which a connection carried nothing, after its first megabyte. */
  longestPauseMs = 0;
  readonly #options: ThrottleOptions;

  constructor(options: ThrottleOptions) {
    this.#options = options;
  }

  readonly valves = (): Valves => {
    const { bytesPerSecond = Number.POSITIVE_INFINITY, breakAfterBytes = Number.POSITIVE_INFINITY } =
      this.#options;
    const began = performance.now();
    let passed = 0;
    let lastAt = began;
    return {
      toTarget: async ({ length }, arrivedAt) => {
        if (length === 0) return;
        if (passed > LONG_BYTES) this.longestPauseMs = Math.max(this.longestPauseMs, arrivedAt - lastAt);
        passed += length;
        this.passedBytes += length;
        if (!this.hasBroken && passed >= breakAfterBytes) {
          this.hasBroken = true;
          throw new Error('the transfer is broken on purpose');
        }
        const earlyMs = (passed / bytesPerSecond) * 1000 - (performance.now() - began);
        if (earlyMs > 1) await sleep(earlyMs);
        lastAt = performance.now();
      },
    };
  };
}
