/** What a seed decides before a run with a backup begins. */

import type { Prng } from '../../../../src/base/stdx/index.ts';
import type { BackupSettings } from '../../../../src/member/backup/index.ts';
import type { BucketFaults } from './bucket.ts';

export type Incident =
  | 'outage'
  | 'full bucket'
  | 'restart'
  | 'disk stall'
  | 'leader change'
  | 'clock step'
  | 'quiet period'
  | 'clone'
  | 'disk copy'
  | 'rollback'
  | 'succession';

const SMALL_INCIDENTS: readonly Incident[] = [
  'outage',
  'outage',
  'full bucket',
  'restart',
  'restart',
  'leader change',
  'clock step',
  'clock step',
  'clock step',
  'quiet period',
];

/** Each of these begins a history. They happen one after another. */
const NEW_HISTORIES: readonly Incident[] = [
  'clone',
  'clone',
  'disk copy',
  'disk copy',
  'rollback',
  'succession',
];

/** More than the 32 × 32 segments that make an object of the second level. */
const LONG_RUN_INTERVALS = 1250;

export interface Plan {
  readonly size: number;
  readonly settings: BackupSettings;
  readonly bufferBytes: number;
  readonly bucket: BucketFaults;
  /** The time in which incidents begin. */
  readonly durationMs: number;
  readonly writePauseMsMax: number;
  readonly incidents: readonly Incident[];
  readonly newHistories: readonly Incident[];
  /** The members keep everything until the bucket is full, and are then restarted with their retention. */
  readonly fillsUp: boolean;
  readonly hasStandby: boolean;
  readonly asksLeader: boolean;
  readonly snapshotCount: number;
}

export function drawPlan(prng: Prng): Plan {
  const isLong = prng.chance(0.015);
  const fillsUp = !isLong && prng.chance(0.04);
  const size = isLong || prng.chance(0.75) ? 1 : 3;
  const intervalMs = isLong ? 250 : prng.pick([250, 500, 1000]);
  const some = (from: readonly Incident[], counts: number[]): Incident[] =>
    Array.from({ length: fillsUp ? 0 : prng.pick(counts) }, () => prng.pick(from));
  const scale = isLong ? 20 : 1;
  const plan: Plan = {
    size,
    settings: {
      intervalMs,
      baseIntervalMs: intervalMs * (fillsUp ? 12 : prng.pick([12, 25, 60, 100_000]) * scale),
      retentionMs: intervalMs * (fillsUp ? 20 : prng.pick([0, 20, 20, 45, 100_000]) * scale),
      verifyIntervalMs: intervalMs * prng.pick([0, 0, 0, 0, 50]) * scale,
    },
    bufferBytes: fillsUp ? 4096 : prng.pick([4096, 4096, 16_384, 1 << 20]),
    bucket: {
      latencyMsMax: prng.pick([2, 30, intervalMs / 5]),
      failureChance: fillsUp ? 0 : prng.pick([0, 0, 0.02, isLong ? 0 : 0.15]),
      stallChance: fillsUp || isLong ? 0 : prng.pick([0, 0, 0.003, 0.02]),
      pageSize: prng.pick([20, 1000, 1000]),
      forbids:
        fillsUp || prng.chance(0.85) ? 'nothing' : prng.pick(['overwriting', 'overwriting and deleting']),
    },
    durationMs: intervalMs * (isLong ? LONG_RUN_INTERVALS : size === 1 ? prng.pick([60, 110]) : 55),
    writePauseMsMax: intervalMs * (isLong ? 1 : prng.pick([1.5, 1.5, 5])),
    incidents: some(SMALL_INCIDENTS, [0, 1, 2, 3, 4]),
    newHistories: some(NEW_HISTORIES, [0, 0, 1, 1, 1, 2]),
    fillsUp,
    hasStandby: prng.chance(0.7),
    asksLeader: prng.chance(0.8),
    snapshotCount: prng.pick([8, 10_000]),
  };
  // Only a member with peers can apply more than its log has.
  const stalls = size > 1 ? some(['disk stall'], [0, 1, 1, 2]) : [];
  return { ...plan, incidents: [...plan.incidents, ...stalls] };
}
