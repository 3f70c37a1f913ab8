/**
 * `npm run test:long -- sim:mutants`: counts the seeds that the simulator needs to notice each mutant, and exits with 1 if one is missed. With
 * `--rounds N` it searches N times from different seeds and prints the median and the maximum. See README.md for the flags.
 */
import { writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { MUTANT_MINUTES, PATCHING_MUTANTS, RECORD, readRecordedSeeds } from './all-mutants.ts';
import { INCIDENT_NAMES } from './failover/failover-run.ts';
import { type Finding, findClusterMutant, findMutant, type Search } from './find-mutant.ts';
import { SITUATIONS } from './latency/plan.ts';
import { MUTANTS } from './mutants.ts';

const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '1' },
    minutes: { type: 'string', default: `${MUTANT_MINUTES}` },
    seeds: { type: 'string', default: '400' },
    kind: { type: 'string' },
    only: { type: 'string', default: '' },
    record: { type: 'boolean' },
  },
});

/** A multiple of the number of incidents and of situations, so that each round of a mutant plays the same one. */
const ROUND_SEEDS = 5 * SITUATIONS.length * INCIDENT_NAMES.length;

const recordedSeeds = readRecordedSeeds();

type Find = (options: Search) => Promise<Finding | undefined>;

async function main(): Promise<void> {
  const rounds = Number(values.rounds);
  const minutes = Number(values.minutes);
  const seedsMax = Number(values.seeds);
  const ports = MUTANTS.map((mutant): [string, Find] => [
    mutant.name,
    (options) => findMutant(mutant, options),
  ]);
  const consensus = PATCHING_MUTANTS.map((mutant): [string, Find] => [
    mutant.name,
    (options) => findClusterMutant(mutant, options),
  ]);
  const kind = values.kind;
  const all = [...(kind === 'consensus' ? [] : ports), ...(kind === 'ports' ? [] : consensus)];
  const selected = all.filter(([name]) => name.includes(values.only));
  const missed: string[] = [];
  let extraSeeds = 0;
  for (const [name, find] of selected) {
    const seeds: number[] = [];
    let message = 'not found';
    for (let round = 0; round < rounds; round++) {
      const recorded = rounds === 1 ? recordedSeeds[name] : undefined;
      const options = { first: 1 + round * ROUND_SEEDS, recorded, minutes, seedsMax } as const;
      const found = await find(options).catch((error: Error) => {
        message = error.message;
        return undefined;
      });
      if (found !== undefined && values.record) {
        recordedSeeds[name] = found.scenario ?? found.seed;
        writeFileSync(RECORD, `${JSON.stringify(recordedSeeds, undefined, 2)}\n`);
      }
      extraSeeds += (found?.seeds ?? 1) - 1;
      seeds.push(found?.seeds ?? Number.POSITIVE_INFINITY);
      message = found?.message ?? message;
    }
    seeds.sort((a, b) => a - b);
    if (seeds.includes(Number.POSITIVE_INFINITY)) missed.push(name);
    const median = seeds[seeds.length >> 1]!;
    console.log(`| ${name} | ${median} | ${seeds[seeds.length - 1]} | ${message.slice(0, 120)} |`);
  }
  console.log(`The simulator noticed ${selected.length - missed.length} of ${selected.length} mutants.`);
  if (rounds === 1 && extraSeeds > 0 && !values.record)
    console.log(
      `Outdated seeds cost ${extraSeeds} extra runs. Run this with --record to keep the gate short.`,
    );
  for (const name of missed) console.log(`Missed: ${name}`);
  if (missed.length > 0 || selected.length === 0) process.exitCode = 1;
}

await main();
