/**
 * Seeds that once broke something, in the simulator of that day: what a seed draws changes whenever the simulator learns a
 * new fault, so each also says what it was about. They are run with every change.
 */
import type { SimProtocol } from '../../../src/simulation/sim/index.js';

export interface RegressionSeed {
  readonly seed: number;
  readonly minutes: number;
  readonly leaseClients?: number;
  readonly guests?: number;
  readonly sliceKeys?: number;
  readonly autopilot?: boolean;
  readonly mistakes?: boolean;
  readonly backup?: boolean;
  readonly impatient?: boolean;
  readonly light?: boolean;
  /** Default: etcd's. */
  readonly protocol?: SimProtocol;
  readonly about: string;
}

export const REGRESSION_SEEDS: readonly RegressionSeed[] = [
  {
    seed: 66,
    minutes: 0,
    backup: true,
    about: 'a revision that only a copy has, restored without a timeline',
  },
  { seed: 216, minutes: 0, backup: true, about: "a standby between a clone and its cluster's next timeline" },
  { seed: 436, minutes: 0, backup: true, about: 'two uploaders whose clocks differ' },
  { seed: 265, minutes: 0, backup: true, about: 'a time in a pause before a corrected clock' },
  { seed: 364, minutes: 0, backup: true, about: 'a time after the end, by a clock that was set back' },
  { seed: 451, minutes: 0, backup: true, about: 'a gap that is dated after a step of the clock' },
  { seed: 906, minutes: 0, backup: true, about: 'a timeline that ends before its first head' },
  { seed: 793, minutes: 0, backup: true, about: 'a member that returns to an idle cluster without proof' },
  { seed: 1934, minutes: 0, backup: true, about: 'a parent timeline without a base' },
  { seed: 2097, minutes: 0, backup: true, about: "a copy's base in the original's timeline" },
  { seed: 2176, minutes: 0, backup: true, about: 'the states that a copy has left in a displaced timeline' },
  {
    seed: 2855,
    minutes: 0,
    backup: true,
    about: 'a head with a time from after a step that is not yet noted',
  },
  { seed: 149, minutes: 0, backup: true, about: 'a new timeline whose first entry has a wrong time' },
  { seed: 2617, minutes: 0, backup: true, about: 'timelines that follow each other' },
  { seed: 2055, minutes: 0, backup: true, about: 'a pause that is noted twice' },
  { seed: 1203, minutes: 0, backup: true, about: 'a pause that outweighs the period with the right time' },
  { seed: 4264, minutes: 0, backup: true, about: 'a rollback after a timeline without proof' },
  { seed: 3088, minutes: 0, backup: true, about: 'two members that close one gap' },
  {
    seed: 2836,
    minutes: 0,
    backup: true,
    about: "a copy's states in a timeline that its original cannot prove",
  },
  { seed: 351, minutes: 0, backup: true, about: 'a first base that the log no longer begins with' },
  {
    seed: 42,
    minutes: 0,
    backup: true,
    about: 'a pause after a restart with a wrong clock and its correction',
  },
  { seed: 869, minutes: 0, backup: true, about: 'the return to an uploader whose clock is ahead' },
  { seed: 983, minutes: 0, backup: true, about: 'a gap that begins before the clock is set back' },
  { seed: 777, minutes: 0, backup: true, about: 'a branch behind two close bases' },
];
