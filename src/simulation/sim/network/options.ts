/** A network's treatment of messages as drawn from the seed, without further disturbance. */
import { Prng } from '../../../base/stdx/index.ts';

export interface NetworkOptions {
  /** The mean of an exponential distribution. */
  readonly delayMsMean: number;
  /** By address: how much longer each message from and to that machine takes. */
  readonly distancesMs?: readonly number[];
  /** Some messages take much longer. */
  readonly tailChance: number;
  readonly tailMsMax: number;
  readonly lossChance: number;
  readonly duplicationChance: number;
  /** How much later than the first the second copy of a message may come, where messages overtake one another. */
  readonly lateCopyMsMax: number;
  /** Lets a message overtake an earlier one of its kind on the same link. */
  readonly reorders: boolean;
  readonly bytesPerMs: number;
  /** Chance that the stream of a snapshot breaks before its end. */
  readonly snapshotBreakChance: number;
  /** Chance that a chunk of a snapshot comes to a halt for up to `snapshotStallMsMax`, while other messages pass. */
  readonly snapshotStallChance: number;
  readonly snapshotStallMsMax: number;
  /** Chance that the loss of a message is noticed and reported. */
  readonly reportChance: number;
}

export function drawNetwork(prng: Prng): NetworkOptions {
  return {
    delayMsMean: prng.pick([0.2, 0.2, 1, 5, 30]),
    tailChance: prng.pick([0, 0, 0.01, 0.05]),
    tailMsMax: prng.pick([50, 500, 3000]),
    lossChance: prng.pick([0, 0, 0.001, 0.01, 0.05, 0.3]),
    duplicationChance: prng.pick([0, 0, 0.01, 0.1, 0.5]),
    lateCopyMsMax: prng.pick([0, 200, 3000]),
    reorders: prng.chance(0.4),
    bytesPerMs: prng.pick([1000, 50_000, 1_000_000]),
    snapshotBreakChance: prng.pick([0, 0.2, 0.6]),
    snapshotStallChance: prng.pick([0, 0.2, 0.6]),
    snapshotStallMsMax: prng.pick([2000, 10_000]),
    reportChance: prng.pick([0, 0.5, 1]),
  };
}

/** Half of the runs have distant machines. Equal delays would hide a read that overtakes an acknowledgement. */
export function withDistances(network: NetworkOptions, seed: number): NetworkOptions {
  const prng = new Prng(seed ^ 0x51ed270b);
  if (prng.chance(0.5)) return network;
  return { ...network, distancesMs: Array.from({ length: 7 }, () => prng.pick([0, 4, 8, 12, 30])) };
}
