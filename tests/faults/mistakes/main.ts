/**
 * Never worse than etcd: schedules of ordinary events and mistakes against both programs. See README.md.
 *
 *   npm run test:long -- mistakes [--schedules 200] [--seed N] [--parallel 8] [--list] [--logs]
 */
import { parseArgs } from 'node:util';
import { findServer } from '../../support/harness/index.ts';
import { type Comparison, compare } from './compare.ts';
import { type Schedule, scheduleOf } from './events.ts';

const { values } = parseArgs({
  options: {
    schedules: { type: 'string', default: '20' },
    seed: { type: 'string' },
    parallel: { type: 'string', default: '8' },
    logs: { type: 'boolean', default: false },
    list: { type: 'boolean', default: false },
  },
});
const firstSeed = values.seed === undefined ? Math.floor(Math.random() * 1e6) : Number(values.seed);
const [count, parallel] = [Number(values.schedules), Number(values.parallel)];
if (![firstSeed, count, parallel].every(Number.isSafeInteger) || count < 1 || parallel < 1)
  throw new Error('--schedules, --seed and --parallel take whole numbers');
const seeds = Array.from({ length: count }, (_, at) => firstSeed + at);

function textOf({ events, snapshotCount }: Schedule): string {
  const lines = events.map(({ text }, at) => `  ${at + 1}. ${text}`);
  return [
    ...lines,
    ...(snapshotCount === undefined ? [] : [`  with --snapshot-count ${snapshotCount}`]),
  ].join('\n');
}

if (values.list) {
  for (const seed of seeds) console.log(`seed ${seed}\n${textOf(scheduleOf(seed))}`);
  process.exit(0);
}

const [etcd, quoin] = [findServer('etcd'), findServer('quoin')];
if (etcd === undefined || quoin === undefined)
  throw new Error('set QUOIN_ETCD to the folder with etcd, etcdctl and etcdutl');
const servers = { etcd, quoin };
const outcomes: Record<string, Record<string, number>> = {};
let failures = 0;

/** Prints the outcome, and returns what has failed. */
function note(
  seed: number,
  seconds: number,
  { etcd, quoin, advice, faults, logs }: Comparison,
): readonly string[] {
  const row = (outcomes[`etcd ${etcd.kind}`] ??= { right: 0, 'right after advice': 0, down: 0, wrong: 0 });
  row[advice === undefined ? quoin.kind : 'right after advice']!++;
  const help = advice === undefined ? '' : `, and right after ${advice}`;
  console.log(`seed ${seed} (${seconds} s): etcd ${etcd.kind}, Quoin ${quoin.kind} (${quoin.text})${help}`);
  if (logs !== undefined) console.log(`logs: ${logs}`);
  return faults;
}

async function work(): Promise<void> {
  for (let seed = seeds.shift(); seed !== undefined; seed = seeds.shift()) {
    const [own, schedule, began] = [seed, scheduleOf(seed), Date.now()];
    const problems = await compare(schedule, servers, values.logs).then(
      (comparison) => note(own, Math.round((Date.now() - began) / 1000), comparison),
      (error: Error) => [`the schedule cannot be played: ${error.stack}`],
    );
    if (problems.length === 0) continue;
    failures++;
    console.log(`FAULT in seed ${seed}\n${textOf(schedule)}\n${problems.join('\n')}`);
    console.log(`replay: npm run test:long -- mistakes --seed ${seed} --schedules 1\n`);
  }
}

// The harness ends the members when this process exits, which a signal alone does not make it do.
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));
console.log(`seeds from ${firstSeed}`);
await Promise.all(Array.from({ length: parallel }, work));
console.table(outcomes);
console.log(`${count} schedules, ${failures} faults`);
process.exit(failures === 0 ? 0 : 1);
