/** What a seed decides about a run on slow disks and links. */
import type { Prng } from '../../../../src/base/stdx/index.ts';

export const HEARTBEAT_MS = 100;
export const ELECTION_MS = 1000;
export const BACKEND_BATCH_MS = 100;

/** Consecutive seeds play these in turn. */
export const SITUATIONS = [
  'the disks are equal',
  'the leader is slower',
  'a follower is slower',
  'the backend has a backlog',
  'compactions fall behind',
  'all disks stall',
  'the disk of the leader stalls',
  'the backend of the leader stalls',
  'the disk of a follower stalls',
  'the disk of the leader stalls until its budget is used',
] as const;
export type Situation = (typeof SITUATIONS)[number];

export interface Stall {
  readonly ms: number;
  /** The index of the member whose disk stalls. */
  readonly of: number | 'all';
  /** True if the leader uses up its budget, and must hand over. Otherwise it must stay. */
  readonly handsOver: boolean;
  /** False if only the backend stalls. */
  readonly ofLog: boolean;
}

export interface Plan {
  readonly situation: Situation;
  /** The longest sync of each member's log. The first member leads. */
  readonly syncsMs: readonly number[];
  /** The longest commit of a backend. */
  readonly commitMs: number;
  /** The longest round trip. */
  readonly roundTripMs: number;
  /** The puts through each member during one sync of the leader, unless the run would become too expensive. */
  readonly putsPerSync: number;
  /** The members have so little memory that the backend's backlog reaches its limit. */
  readonly hasBacklog: boolean;
  readonly compacts: boolean;
  readonly stall: Stall | undefined;
}

const SYNC_MS = { min: 1, max: 100 };
const ROUND_TRIP_MS = { min: 0.2, max: 40 };
/** Two of these in a row stay below the election timeout, after which a backend counts as stalled. */
const SLOW_COMMIT_MS = { min: 80, max: 300 };
/** Longer than an election timeout, and so short that no request reaches its own timeout. */
const STALL_MS = { min: 1600, max: 4000 };
/** Longer than the run. */
const HANGING_MS = 60_000;

/** Each order of magnitude is equally likely. */
function drawMs(prng: Prng, { min, max }: { min: number; max: number }): number {
  return min * (max / min) ** prng.float();
}

function drawSyncs(prng: Prng, situation: Situation): number[] {
  const size = prng.pick([3, 5]);
  const fixed: Partial<Record<Situation, number>> = {
    'the disks are equal': -1,
    'the leader is slower': 0,
    'a follower is slower': 1,
  };
  const slower = fixed[situation] ?? prng.pick([-1, -1, 0, 1]);
  const usualMs = drawMs(prng, { ...SYNC_MS, max: slower < 0 ? SYNC_MS.max : SYNC_MS.max / 4 });
  const slowMs = drawMs(prng, { ...SYNC_MS, min: 2 * usualMs });
  return Array.from({ length: size }, (_, i) => (i === slower ? slowMs : usualMs));
}

function drawStall(prng: Prng, situation: Situation): Stall | undefined {
  const hang = { ms: HANGING_MS, of: 0, ofLog: true, handsOver: false };
  const stalls: Partial<Record<Situation, Stall>> = {
    'the disk of the leader stalls': hang,
    'the backend of the leader stalls': { ...hang, ofLog: false, handsOver: true },
    'the disk of a follower stalls': { ...hang, of: 1 },
    'the disk of the leader stalls until its budget is used': { ...hang, handsOver: true },
  };
  return situation === 'all disks stall'
    ? { ...hang, ms: drawMs(prng, STALL_MS), of: 'all' }
    : stalls[situation];
}

export function drawPlan(seed: number, prng: Prng): Plan {
  const situation = SITUATIONS[seed % SITUATIONS.length]!;
  const syncsMs = drawSyncs(prng, situation);
  const stall = drawStall(prng, situation);
  const isBehind = situation === 'the backend has a backlog';
  const compacts = situation === 'compactions fall behind' || (isBehind && prng.chance(0.3));
  // With few writes, a stall may begin when no entry is on its way.
  const isQuiet = stall?.handsOver === false && prng.chance(0.3);
  return {
    ...{ situation, syncsMs, stall, compacts },
    commitMs: isBehind || compacts ? drawMs(prng, SLOW_COMMIT_MS) : 2 * Math.max(...syncsMs),
    roundTripMs: drawMs(prng, ROUND_TRIP_MS),
    putsPerSync: isQuiet ? syncsMs[0]! / 300 : 2 + 3 * prng.float(),
    hasBacklog: isBehind || stall?.handsOver === true,
  };
}

export function describe({ situation, syncsMs, commitMs, roundTripMs }: Plan): string {
  const syncs = syncsMs.map((ms) => ms.toFixed(1)).join(', ');
  return `${situation}: syncs of ${syncs} ms, commits of ${commitMs.toFixed(0)} ms, round trips of ${roundTripMs.toFixed(1)} ms`;
}
