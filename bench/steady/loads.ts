/** The loads of the steady state, and the sizes of their values. */
import { Prng } from '../../src/base/stdx/index.ts';

export interface Load {
  readonly name: string;
  readonly members: number;
  readonly keys: number;
  /** 0 is a closed loop of {@link CLIENTS}. */
  readonly writesPerSecond: number;
  readonly seconds: number;
  /** Each period ends with a compaction at the revision at which it began. */
  readonly periodSeconds: number;
  /** The periods that the figures leave out. Default: the first half. */
  readonly warmUpPeriods?: number;
  /** Whether every change is watched, with its previous value. */
  readonly isWatched: boolean;
  /** The tutorial's setup, and Kubernetes' requests instead of plain puts. */
  readonly isProduction: boolean;
  /** So many times before the run, a third of the keys is overwritten and the history is compacted. */
  readonly agingRounds?: number;
  /** Each member's memory, which a cgroup enforces. */
  readonly memoryMiB?: number;
  readonly quotaBytes?: number;
}

export const CLIENTS = 64;
export const PREFIX = '/registry/';
export const TIMEOUT_MS = 30_000;
export const SEED = 120;

const SINGLE = {
  members: 1,
  keys: 20_000,
  seconds: 120,
  periodSeconds: 30,
  isWatched: false,
  isProduction: false,
};
const CLUSTER = { ...SINGLE, members: 3, writesPerSecond: 200, isWatched: true };

export const DEFAULT_LOADS: readonly Load[] = [
  // At 25,000 writes per second, two periods of history nearly fill the default quota.
  { ...SINGLE, name: 'busy', writesPerSecond: 0, seconds: 60, periodSeconds: 5, quotaBytes: 8 * 2 ** 30 },
  { ...CLUSTER, name: 'ordinary' },
  { ...SINGLE, name: 'large-and-quiet', keys: 100_000, writesPerSecond: 20 },
  // Three rounds then have 840 writes above the p99 between compactions.
  { ...CLUSTER, name: 'production', isProduction: true, seconds: 270, warmUpPeriods: 2 },
];

export const LOADS: readonly Load[] = [
  ...DEFAULT_LOADS,
  {
    ...SINGLE,
    name: 'large-and-busy',
    keys: 150_000,
    writesPerSecond: 2000,
    seconds: 140,
    periodSeconds: 20,
  },
  {
    ...SINGLE,
    name: 'aged',
    keys: 120_000,
    writesPerSecond: 200,
    seconds: 600,
    periodSeconds: 150,
    agingRounds: 4,
  },
  {
    ...CLUSTER,
    name: 'medium',
    isProduction: true,
    keys: 120_000,
    seconds: 1200,
    periodSeconds: 300,
    memoryMiB: 1024,
    quotaBytes: 4 * 2 ** 30,
  },
];

/** Log-normal around 2 kB, except that one key in 500 has 100 to 900 kB. */
export function valueSizes(keys: number): number[] {
  const random = new Prng(SEED);
  return Array.from({ length: keys }, () => {
    if (random.chance(1 / 500)) return random.between(100_000, 900_000);
    // The Box-Muller transform.
    const radius = Math.sqrt(-2 * Math.log(1 - random.float()));
    return Math.min(100_000, 2000 * Math.exp(radius * Math.cos(2 * Math.PI * random.float())));
  });
}
