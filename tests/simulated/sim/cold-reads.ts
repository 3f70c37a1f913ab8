/** Makes the members' reads miss the page cache. It has its own random numbers. */
import { Prng } from '../../../src/base/stdx/index.ts';
import type { PortWrappers } from '../../../src/simulation/sim/port-wrappers.ts';
import { PageCache } from '../../support/fixtures/mvcc/page-cache.ts';

/** A kernel does not take a page that was used a moment ago. */
const KEPT_MS_MIN = 200;

export function coldReads(seed: number): PortWrappers {
  const prng = new Prng(seed ^ 0x636f6c64);
  const readMsMax = prng.pick([0.2, 2, 8]);
  const keptMsMax = prng.pick([0, 1000, 10_000]);
  return {
    pageCache: ({ backend, devices, clock }) =>
      new PageCache({
        now: () => clock.now(),
        read: (complete) => devices.backend.operate(prng.float() * readMsMax, 'load', complete),
        keptMs: () => KEPT_MS_MIN + prng.float() * keptMsMax,
      }).wrap(backend),
  };
}
