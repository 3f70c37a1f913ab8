/**
 * `npm run test:long -- damage`: each seed is an episode of tests/faults/damage. It needs a history that stands still while a member recovers, so
 * it brings its own writes and an exact model in place of the runner's load.
 */
import { runEpisode, type Trial } from '../../damage/episode.ts';
import { PLACES, type Place } from '../../damage/faults.ts';
import { preset } from '../preset.ts';

const TRIALS_PER_EPISODE = 25;
const FAILURES_MAX = 10;
const trials: Trial[] = [];

export const damage = preset({
  defaults: { trials: 200, parallel: 4, episodes: Infinity, places: PLACES.join(), verbose: false },
  async run(flags, seed, log) {
    const places = flags.places.split(',') as Place[];
    if (places.some((place) => !PLACES.includes(place)))
      throw new Error(`the places are ${PLACES.join(', ')}`);
    await runEpisode(seed, TRIALS_PER_EPISODE, places, (trial) => {
      trials.push(trial);
      log(`${seed} ${Object.values(trial).join(' ')}`);
      if (trials.length % 100 === 0) console.log(`${trials.length} trials`);
    });
    return { problems: [], report: [] };
  },
  series: {
    countFlag: 'episodes',
    isOver: (flags, failures) => failures >= FAILURES_MAX || trials.length >= flags.trials,
    printSummary() {
      for (const aspect of ['place', 'fault', 'state', 'role'] as const) {
        const rows: Record<string, Record<Trial['outcome'], number>> = {};
        for (const trial of trials)
          (rows[trial[aspect]] ??= { repaired: 0, refused: 0, unnoticed: 0 })[trial.outcome]++;
        console.table(rows);
      }
      console.log(`${trials.length} trials`);
    },
  },
});
