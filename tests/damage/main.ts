/**
 * The damage matrix: real processes whose files are damaged in every place and in every way. See README.md.
 *
 *   npm run damage -- [--trials 2000] [--seed N] [--parallel 4] [--places A,B] [--verbose]
 */
import { parseArgs } from 'node:util';
import { runEpisode, type Trial } from './episode.js';
import { PLACES, type Place } from './faults.js';

const TRIALS_PER_EPISODE = 25;

const { values } = parseArgs({
  options: {
    trials: { type: 'string', default: '200' },
    seed: { type: 'string' },
    parallel: { type: 'string', default: '4' },
    episodes: { type: 'string', default: 'Infinity' },
    places: { type: 'string' },
    verbose: { type: 'boolean', default: false },
  },
});
const firstSeed = values.seed === undefined ? Math.floor(Math.random() * 1e6) : Number(values.seed);
const places = (values.places?.split(',') ?? PLACES) as readonly Place[];
if (places.some((place) => !PLACES.includes(place))) throw new Error(`the places are ${PLACES.join(', ')}`);
const placesFlag = values.places === undefined ? '' : ` --places ${values.places}`;
console.log(`seed ${firstSeed}`);

const trials: Trial[] = [];
let episodes = 0;
let faults = 0;

async function work(): Promise<void> {
  while (faults < 10 && trials.length < Number(values.trials) && episodes < Number(values.episodes)) {
    const seed = firstSeed + episodes++;
    await runEpisode(seed, TRIALS_PER_EPISODE, places, (trial) => {
      trials.push(trial);
      if (values.verbose) console.log(seed, Object.values(trial).join(' '));
      else if (trials.length % 100 === 0) console.log(`${trials.length} trials`);
    }).catch((error: Error) => {
      faults++;
      console.log(
        `FAULT ${error.message}\nreplay: npm run damage -- --seed ${seed} --episodes 1${placesFlag}\n`,
      );
    });
  }
}

await Promise.all(Array.from({ length: Number(values.parallel) }, work));
for (const aspect of ['place', 'fault', 'state', 'role'] as const) {
  const rows: Record<string, Record<Trial['outcome'], number>> = {};
  for (const trial of trials)
    (rows[trial[aspect]] ??= { repaired: 0, refused: 0, unnoticed: 0 })[trial.outcome]++;
  console.table(rows);
}
console.log(`${trials.length} trials in ${episodes} episodes, ${faults} faults`);
process.exit(faults === 0 ? 0 : 1);
