/** What a seed decides before a run with mistakes begins. Everything else is kept small, so that a seed is cheap. */
import type { Prng } from '../../../base/stdx/index.ts';
import type { NetworkOptions } from '../network/options.ts';
import { type MemberTuning, TINY_SEGMENTS } from '../options.ts';
import { MISTAKES, type Mistake } from './mistakes.ts';

/** This is less than a member tries to keep free, so it deletes every preserved data directory as soon as it may. */
const SMALL_VOLUME_BYTES = 16 * 1024 * 1024;
const WEIGHTED = MISTAKES.flatMap((mistake) => Array.from({ length: mistake.weight }, () => mistake));

export interface Plan {
  readonly size: number;
  readonly hasAutopilot: boolean;
  readonly mistakes: readonly Mistake[];
  readonly roomBytes: number;
  readonly member: MemberTuning;
  readonly network: NetworkOptions;
}

export function drawPlan(prng: Prng): Plan {
  const mistakes = [
    ...new Set(Array.from({ length: prng.pick([1, 2, 2, 3, 3, 4]) }, () => prng.pick(WEIGHTED))),
  ];
  // A snapshot does not tell which entries it covers, so only a log can show a member that its leader has forgotten some.
  const keepsLog = mistakes.some(({ forgets }) => forgets === true) || prng.chance(0.4);
  return {
    size: prng.chance(0.85) ? 3 : 5,
    hasAutopilot: prng.chance(0.85),
    mistakes,
    roomBytes: prng.chance(0.5) ? SMALL_VOLUME_BYTES : Number.POSITIVE_INFINITY,
    member: {
      heartbeatMs: 333,
      electionMs: 1000,
      snapshotCount: keepsLog ? 10_000 : 8,
      snapshotCatchupEntries: 2,
      backendBatchMs: 100,
      backendBatchLimit: 1000,
      compactionBatchLimit: 1000,
      compactionSleepMs: 10,
      ringBytes: 0,
      watchLogBytes: 1 << 12,
      progressNotifyMs: 600_000,
      segments: TINY_SEGMENTS,
    },
    network: {
      delayMsMean: prng.pick([0.2, 2, 20]),
      tailChance: 0,
      tailMsMax: 0,
      lossChance: 0,
      duplicationChance: 0,
      lateCopyMsMax: 0,
      reorders: false,
      bytesPerMs: 50_000,
      snapshotBreakChance: 0,
      snapshotStallChance: 0,
      snapshotStallMsMax: 0,
      reportChance: 0.5,
    },
  };
}
