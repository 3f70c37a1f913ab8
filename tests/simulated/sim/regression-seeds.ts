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
    seed: 6,
    minutes: 1,
    protocol: 'legacy',
    leaseClients: 4,
    about: 'leases that end while the members are compared',
  },
  {
    seed: 2,
    minutes: 1,
    protocol: 'legacy',
    guests: 4,
    about: 'requests made before auth was on, and carried out after that',
  },
  {
    seed: 1856,
    minutes: 1,
    protocol: 'legacy',
    about: 'a compaction without pauses that waits for a slow backend',
  },
  {
    seed: 9043,
    minutes: 1,
    protocol: 'legacy',
    about: 'a leader by the votes of others, which crashed before its own was durable',
  },
  {
    seed: 970173011,
    minutes: 1,
    protocol: 'legacy',
    guests: 4,
    about: 'a learner that refuses is no proof of a change',
  },
  {
    seed: 76838757,
    minutes: 1,
    about: 'a transaction that changes keys though a range of it has just been compacted',
  },
  {
    seed: 50,
    minutes: 1,
    about: 'a state for a member that has lost its power, which its sender does not notice',
  },
  {
    seed: 102,
    minutes: 1,
    about: 'a stream that replaces another, whose last messages were lost',
  },
  {
    seed: 100118,
    minutes: 0.2,
    about: 'a member that had stopped took a message by a request of its own',
  },
  {
    seed: 5001,
    minutes: 0.5,
    sliceKeys: 2,
    about: 'a short flush that ends beside one in parts',
  },
  {
    seed: 383,
    minutes: 0.1,
    autopilot: true,
    light: true,
    about: 'an old applied index that returns while the member starts',
  },
  {
    seed: 918,
    minutes: 0.1,
    autopilot: true,
    light: true,
    about: 'a voter that is killed right after it has removed the only other voter',
  },
  {
    seed: 940,
    minutes: 0.1,
    autopilot: true,
    light: true,
    about: 'damage that reaches from the last frames to the end of their segment',
  },
  {
    seed: 3960,
    minutes: 0.1,
    autopilot: true,
    light: true,
    about: 'a database that is damaged during the repair of the log',
  },
  {
    seed: 6117,
    minutes: 0.1,
    autopilot: true,
    light: true,
    about: 'a lost manifest, when the first record is damaged too',
  },
  { seed: 427, minutes: 0, mistakes: true, about: 'restored members that elect a member of the old cluster' },
  { seed: 612, minutes: 0, mistakes: true, about: 'a member without data that founds beside restored ones' },
  {
    seed: 1103,
    minutes: 0,
    mistakes: true,
    about: 'uncommitted entries from another leader of the same term',
  },
  { seed: 2542, minutes: 0, mistakes: true, about: 'a repair that keeps a connection to a stale address' },
  { seed: 1284, minutes: 0, mistakes: true, about: 'a restored member that comes back with its old volume' },
  {
    seed: 5197,
    minutes: 0,
    mistakes: true,
    about: 'a repair from a leader that has not shown the last committed entry',
  },
  {
    seed: 5164,
    minutes: 0,
    mistakes: true,
    about: 'a restored member beside the founders of an empty cluster',
  },
  {
    seed: 74,
    minutes: 0,
    mistakes: true,
    about: 'a repair of a member whose entry has the address of a clone',
  },
  { seed: 721, minutes: 0, mistakes: true, about: 'a member and its clone that lead the same term' },
  {
    seed: 1244,
    minutes: 0,
    mistakes: true,
    about: 'a stream to another history that was opened before the sender had one',
  },
  { seed: 255, minutes: 0, mistakes: true, about: 'a contradicted member that cannot ask its leader' },
  {
    seed: 1361,
    minutes: 0,
    mistakes: true,
    about: 'a leader whose log ends before the entry that is compared',
  },
  { seed: 2900, minutes: 0, mistakes: true, about: 'an old host with the ID of a restored peer' },
  { seed: 3340, minutes: 0, mistakes: true, about: 'an empty founder that follows restored members' },
  {
    seed: 4282,
    minutes: 0,
    mistakes: true,
    about: 'snapshots that go to the address of a clone that is gone',
  },
  { seed: 6241, minutes: 0, mistakes: true, about: 'a repair whose peers lack a committed entry' },
  {
    seed: 7410,
    minutes: 0,
    mistakes: true,
    about: 'the old cluster takes over a restored leader before its first publication',
  },
  {
    seed: 2838,
    minutes: 0,
    mistakes: true,
    about: 'the right size becomes steady during a round that began with the wrong one',
  },
  {
    seed: 171,
    minutes: 0.1,
    light: true,
    about: 'a founder that has compacted its first entries passes for restored',
  },
  {
    seed: 418,
    minutes: 0,
    mistakes: true,
    about: 'a leader that a stale member does not know posts only to its dead first URL',
  },
  {
    seed: 1716,
    minutes: 0,
    mistakes: true,
    about: 'a member whose contradicted log was replaced by a repair refuses every later snapshot',
  },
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
  {
    seed: 4446,
    minutes: 0.1,
    autopilot: true,
    light: true,
    leaseClients: 1,
    about: 'a log that is damaged while its member waits for a repair',
  },
  {
    seed: 77,
    minutes: 0.15,
    autopilot: true,
    light: true,
    about: 'founders that compact their log before the others have started',
  },
];
