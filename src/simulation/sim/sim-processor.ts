/** A simulated process uses no CPU time, and gets a whole core unless it is paused. */
import type { Clock, Processor } from '../../base/platform/index.ts';

const STEP_MS = 10;

export function simProcessor(clock: Clock): Processor {
  return {
    usedMs: () => 0,
    measureShare(ms, done) {
      const began = clock.now();
      let steps = 0;
      const step = (): void => {
        const tookMs = clock.now() - began;
        if (tookMs >= ms) return done(Math.min(1, (steps * STEP_MS) / tookMs));
        steps++;
        clock.setTimer(STEP_MS, step);
      };
      step();
    },
  };
}
