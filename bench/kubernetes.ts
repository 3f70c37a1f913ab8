/**
 * What the store costs under a real kube-apiserver. It is filled with nodes and pods, serves a steady stream of changes,
 * and then has the API server start again and list everything.
 *
 * usage: npm run bench -- kubernetes [--api-server PATH] [--contenders etcd,quoin,NAME=CHECKOUT] [--etcd PATH] [--rounds 3]
 *                                    [--nodes 300] [--pods 5000] [--rate 100] [--seconds 60] [--seed 1] [--json FILE]
 *
 * The ratios are to the first contender, and `--json` saves the first two.
 */
import { parseArgs } from 'node:util';
import { findInPath } from '../tests/support/harness/index.ts';
import { runTrial } from './kubernetes/trial.ts';
import { type Figures, report, type Samples } from './paired-loads.ts';
import { findContenders } from './steady/programs.ts';

const COUNTS = { rounds: 3, nodes: 300, pods: 5000, rate: 100, seconds: 60, seed: 1 };
type Count = keyof typeof COUNTS;
const TEXT = { type: 'string' } as const;

const { values: flags } = parseArgs({
  options: {
    'api-server': TEXT,
    contenders: { ...TEXT, default: 'etcd,quoin' },
    etcd: TEXT,
    json: TEXT,
    ...(Object.fromEntries(Object.keys(COUNTS).map((name) => [name, TEXT])) as Record<Count, typeof TEXT>),
  },
});

async function main(): Promise<void> {
  const counts = { ...COUNTS };
  for (const name of Object.keys(COUNTS) as Count[]) {
    counts[name] = Number(flags[name] ?? COUNTS[name]);
    if (!Number.isInteger(counts[name]) || counts[name] < 1)
      throw new Error(`--${name} ${flags[name]}: want a whole number above 0`);
  }
  const apiServer = flags['api-server'] ?? findInPath('kube-apiserver');
  if (apiServer === undefined)
    throw new Error(
      "kube-apiserver is not in the PATH. Give --api-server, as from conda-forge's kubernetes-server",
    );
  const programs = findContenders(flags.contenders, flags.etcd);
  for (const { name, build } of programs) console.error(`${name}: ${build}`);
  const results = programs.map((): Figures[] => []);
  for (let round = 0; round < counts.rounds; round++) {
    for (const [at, program] of programs.entries()) {
      const figures = await runTrial(program, { ...counts, apiServer });
      results[at]!.push(figures);
      const texts = Object.values(figures).map((value) => value.toFixed(1));
      console.error(`${program.name}: ${texts.join(', ')}`);
    }
  }
  const [base, ...others] = results as [Figures[], ...Figures[][]];
  for (const [at, rounds] of others.entries()) {
    const samples: Samples = new Map(
      Object.keys(base[0]!).map((key) => [
        key,
        [base.map((each) => each[key]!), rounds.map((each) => each[key]!)],
      ]),
    );
    report(samples, at === 0 ? flags.json : undefined, [programs[0]!.name, programs[at + 1]!.name]);
  }
}

// The harness kills the members and removes their data on an exit, but not on a signal.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => process.exit(1));
await main().catch((error: Error) => {
  console.error(`kubernetes: ${error.message}`);
  process.exit(1);
});
