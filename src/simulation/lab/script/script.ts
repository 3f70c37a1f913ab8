/**
 * A run of the Lab as a value: seed, options and what was done when. Equal scripts give equal runs, on every platform
 * of one release, so a script is all that a link carries.
 */
import type { LabAction } from './action.ts';
import type { MutantName } from './mutant-name.ts';

export interface LabOptions {
  /** Ask before campaigning (thesis 9.6). */
  readonly preVote: boolean;
  /** A leader that hears no quorum steps down (thesis 6.2). */
  readonly checkQuorum: boolean;
  /** Linearizable reads trust the leader's lease (thesis 6.4.1); needs `checkQuorum`. */
  readonly leaseReads: boolean;
  /** Lost writes are proposed again and, with `preVote`, elections begin early. */
  readonly failover: boolean;
  /** The leader priorities of members 1, 2 and so on. The others have 1. They need `failover`. */
  readonly priorities: readonly number[];
  readonly heartbeatMs: number;
  /** The shortest election time-out. Each actual one is a random one to two times as long. */
  readonly electionMs: number;
  /** The minimum transit time of a message, and the maximum random addition to it. */
  readonly messageMs: number;
  readonly messageJitterMs: number;
  /** Share of messages that are lost. */
  readonly lossChance: number;
  /** How long a write of the disk takes. */
  readonly diskMs: number;
  /** One entry an append, so that each travels and is acknowledged by itself. */
  readonly smallAppends: boolean;
  /** The number of applied entries after which the log is compacted and lagging members get a snapshot. */
  readonly snapshotCount: number;
  /** The number of entries kept after a compaction, for followers that lag a little. */
  readonly keptEntries: number;
  readonly mutants: readonly MutantName[];
}

/**
 * An action and when it happens: after an event of the run (with `atMs`, at that time but before the next
 * event), or at a simulated time, whatever has happened by then.
 */
export type TimedAction =
  | { readonly afterEvent: number; readonly atMs?: number; readonly action: LabAction }
  | { readonly afterEvent?: undefined; readonly atMs: number; readonly action: LabAction };

export interface LabScript {
  readonly seed: number;
  /** Members of the cluster at the start: 3 to 7. */
  readonly size: number;
  readonly options: LabOptions;
  /** In the order in which they are done. */
  readonly actions: readonly TimedAction[];
}

export const DEFAULT_LAB_OPTIONS: LabOptions = {
  preVote: true,
  checkQuorum: true,
  leaseReads: false,
  failover: true,
  priorities: [],
  heartbeatMs: 100,
  electionMs: 1000,
  messageMs: 20,
  messageJitterMs: 10,
  lossChance: 0,
  diskMs: 5,
  smallAppends: false,
  snapshotCount: 10_000,
  keptEntries: 5000,
  mutants: [],
};

/** A script without actions. */
export function labScript(seed: number, size: number, options: Partial<LabOptions> = {}): LabScript {
  return { seed, size, options: { ...DEFAULT_LAB_OPTIONS, ...options }, actions: [] };
}
