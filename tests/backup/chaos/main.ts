/** `npm run backup:chaos -- [--runs N] [--seed N] [--parallel N] [--etcd]` */
import { parseArgs } from 'node:util';
import { TEST_CREDENTIALS } from '../fake-bucket.js';
import { runOnce } from './run.js';

const { values } = parseArgs({
  options: {
    runs: { type: 'string', default: '10' },
    seed: { type: 'string', default: String(Math.floor(Math.random() * 1e9)) },
    parallel: { type: 'string', default: '2' },
    etcd: { type: 'boolean', default: false },
  },
});
Object.assign(process.env, TEST_CREDENTIALS, { AWS_SESSION_TOKEN: '' });

const seeds = Array.from({ length: Number(values.runs) }, (_, i) => Number(values.seed) + i);
const totals = { runs: 0, failed: 0, restores: 0, hashes: 0, gaps: 0, inexact: 0 };

async function work(): Promise<void> {
  for (let seed = seeds.shift(); seed !== undefined; seed = seeds.shift()) {
    try {
      const { faults, ...counts } = await runOnce(seed, values.etcd);
      for (const [name, count] of Object.entries(counts)) totals[name as keyof typeof counts] += count;
      console.log(`seed ${seed} ok: ${faults.join(', ')}; ${JSON.stringify(counts)}`);
    } catch (error) {
      totals.failed++;
      console.log(`seed ${seed} FAILED: ${(error as Error).message}`);
      console.log(`replay: npm run backup:chaos -- --runs 1 --seed ${seed}${values.etcd ? ' --etcd' : ''}`);
    }
    totals.runs++;
  }
}

await Promise.all(Array.from({ length: Number(values.parallel) }, work));
console.log(JSON.stringify(totals));
process.exit(totals.failed === 0 ? 0 : 1);
