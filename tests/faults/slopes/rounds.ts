/** Repeats one kind of event in rounds, until what the processes hold is level or has risen for too long. */
import { MEASURES, type Measure, type Reading } from './reading.ts';
import { growingSteps, type Slope, slopeOf } from './slope.ts';

const KIB = 1024;
/** The growth in one round that counts as noise. */
export const TOLERANCES: Reading = {
  ...{ heap: 8 * KIB, buffers: 8 * KIB, malloc: 16 * KIB, disk: 16 * KIB },
  ...{ descriptors: 0.5, threads: 0.5, mappings: 0.5, files: 0.5 },
};
/** A cache looks like a leak until it is full, so a slope must persist for this many times the planned rounds. */
const PATIENCE = 6;
/** More rounds follow if the smallest visible leak is above this multiple of the tolerance. */
const BLUR_MAX = 3;
/** The steps of a growing table count from this multiple of the tolerance. Two of them prolong the run, and three fail it. */
const STEP_MIN = 8;

export interface Outcome {
  readonly rounds: number;
  /** For each round. `subject` is the index of the process. */
  readonly slopes: readonly (Slope & { readonly subject: number; readonly measure: Measure })[];
}

/** `round` resolves with a reading of each process. Its first call is the warm-up. */
export async function runRounds(
  round: () => Promise<readonly Reading[]>,
  planned: number,
  tolerances: Reading,
): Promise<Outcome> {
  const history = [await round()];
  const slopes = new Map<string, Outcome['slopes'][number]>();
  // Caches are emptied at different times, so each measure has to be level once, and not all at once.
  const level = new Set<string>();
  for (let rounds = 1; ; rounds++) {
    history.push(await round());
    if (rounds < planned) continue;
    const recent = history.slice(-Math.max(planned, Math.floor(rounds / 2)));
    for (const subject of history[0].keys()) {
      for (const measure of MEASURES.filter((each) => !level.has(subject + each))) {
        const slope = slopeOf(
          recent.map((readings) => readings[subject][measure]),
          2,
          tolerances[measure],
        );
        // Among many rounds, one may look level by chance.
        const wasRising = slopes.get(subject + measure)?.isRising === true;
        const all = history.map((readings) => readings[subject][measure]);
        const steps = growingSteps(all, STEP_MIN * tolerances[measure]);
        const stepwise = steps >= 3 && { isRising: true, growth: (all[rounds] - all[0]) / rounds };
        slopes.set(subject + measure, { subject, measure, ...slope, ...stepwise });
        // Something that is released once can hide a leak, until it has left the recent rounds.
        const isBlurred = slope.resolution > BLUR_MAX * tolerances[measure] && rounds < 2 * planned;
        if (!slope.isRising && !wasRising && !isBlurred && steps < 2) level.add(subject + measure);
      }
    }
    if (rounds === planned * PATIENCE || level.size === slopes.size)
      return { rounds, slopes: [...slopes.values()] };
  }
}
