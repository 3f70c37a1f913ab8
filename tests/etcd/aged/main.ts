/**
 * Plays random histories with the etcd releases in QUOIN_ETCD. Exit code 1 if Quoin disagreed with etcd in any of them.
 *
 *   npm run test:long -- aged [--seed N] [--histories 10] [--parallel 3] [--verbose]
 */
import { parseArgs } from 'node:util';
import { playHistory } from './history.ts';
import { installedReleases } from './releases.ts';

const { values } = parseArgs({
  options: {
    seed: { type: 'string', default: String(Math.floor(Math.random() * 1e6)) },
    histories: { type: 'string', default: '10' },
    parallel: { type: 'string', default: '3' },
    verbose: { type: 'boolean', default: false },
  },
});
const releases = installedReleases();
if (releases.length === 0) {
  console.error('No etcd was found. Name its folders in QUOIN_ETCD, separated by colons.');
  process.exit(2);
}
console.log(`etcd ${releases.map(({ version }) => version).join(', ')}`);
const seeds = Array.from({ length: Number(values.histories) }, (_, i) => Number(values.seed) + i);
const counts = new Map<string, number>();

async function work(): Promise<void> {
  for (let seed = seeds.shift(); seed !== undefined; seed = seeds.shift()) {
    const { result, reason, steps, logs } = await playHistory(seed, releases);
    const label = result === 'refused' ? `refused (${reason})` : result;
    counts.set(label, (counts.get(label) ?? 0) + 1);
    console.log(`seed ${seed}: ${label}`);
    const hasFailed = result === 'FAULT' || result === 'etcd failed';
    if (hasFailed || values.verbose) console.log(steps.map((step) => `  ${step}`).join('\n'));
    if (hasFailed)
      console.log(`${reason}\n${logs}\nreplay: npm run test:long -- aged --seed ${seed} --histories 1`);
  }
}

await Promise.all(Array.from({ length: Number(values.parallel) }, work));
console.log([...counts].map(([label, count]) => `${count} ${label}`).join(', '));
// A run in which Quoin never came into play has shown nothing.
process.exit(counts.has('FAULT') || [...counts.keys()].join() === 'etcd failed' ? 1 : 0);
