import type { Processor } from '../../../base/platform/index.ts';
import { systemClock } from '../clock.ts';
import { realImmediate } from './deferred-work.ts';

function usedMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

export const systemProcessor: Processor = {
  usedMs,
  measureShare(ms, done) {
    const [began, used] = [systemClock.now(), usedMs()];
    // A pending immediate keeps the event loop from sleeping.
    const spin = (): void => {
      const tookMs = systemClock.now() - began;
      if (tookMs < ms) realImmediate(spin);
      else done(Math.min(1, (usedMs() - used) / tookMs));
    };
    spin();
  },
};
