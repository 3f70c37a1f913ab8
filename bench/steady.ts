/**
 * Real etcd and Quoin in the steady state: values of mixed sizes are overwritten, and the history is compacted regularly.
 *
 * usage: npm run bench -- steady [--loads NAME,...] [--contenders etcd,quoin,NAME=CHECKOUT] [--rounds 3] [--together]
 *                                [--seconds N] [--period N] [--keys N] [--etcd PATH] [--out FOLDER]
 *        npm run bench -- steady --cloud [--loads NAME,...] [--disks volume,equal-syncs] [--flush-ms 4,10] [--round-trip-ms 2]
 *                                [--contenders ...] [--rounds 3] [--seconds N] [--megabytes 30] [--etcd PATH] [--out FOLDER]
 *        npm run bench -- steady [--cloud] --report FOLDER
 *
 * `--cloud` selects other loads, which run on slow disks and links with clients on all members.
 */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { benchCloud } from './cloud/command.ts';
import { hasFailed, steadyFigures } from './steady/figures.ts';
import { DEFAULT_LOADS, LOADS, type Load, SEED } from './steady/loads.ts';
import { measureSteady } from './steady/measure.ts';
import { plotSteady } from './steady/plots.ts';
import { findContenders } from './steady/programs.ts';
import { formatReport, formatRun } from './steady/report.ts';
import { readRuns } from './steady/runs.ts';

const isCloud = process.argv.includes('--cloud');
const { values: flags } = parseArgs({
  args: isCloud ? [] : process.argv.slice(2),
  options: {
    loads: { type: 'string', default: DEFAULT_LOADS.map(({ name }) => name).join() },
    contenders: { type: 'string', default: 'etcd,quoin' },
    rounds: { type: 'string' },
    together: { type: 'boolean', default: false },
    seconds: { type: 'string' },
    period: { type: 'string' },
    keys: { type: 'string' },
    etcd: { type: 'string' },
    out: { type: 'string' },
    report: { type: 'string' },
  },
});

function countOf(flag: 'rounds' | 'seconds' | 'period' | 'keys', fallback: number): number {
  const value = Number(flags[flag] ?? fallback);
  if (!Number.isInteger(value) || value < 1)
    throw new Error(`--${flag} ${flags[flag]}: want a whole number above 0`);
  return value;
}

function loadOf(name: string): Load {
  const load = LOADS.find((each) => each.name === name);
  if (load === undefined)
    throw new Error(`--loads ${name}: want ${LOADS.map((each) => each.name).join(', ')}`);
  const [seconds, periodSeconds] = [countOf('seconds', load.seconds), countOf('period', load.periodSeconds)];
  // With fewer periods, the second half would begin before the first compaction.
  if (seconds % periodSeconds !== 0 || seconds < 4 * periodSeconds) {
    throw new Error(
      `${name}: --seconds ${seconds} must be four or more whole periods (--period ${periodSeconds})`,
    );
  }
  return { ...load, seconds, periodSeconds, keys: countOf('keys', load.keys) };
}

/** Returns the folder of the runs. */
async function measure(): Promise<string> {
  const [loads, rounds] = [flags.loads.split(',').map(loadOf), countOf('rounds', 3)];
  const programs = findContenders(flags.contenders, flags.etcd);
  const folder = flags.out ?? mkdtempSync(join(tmpdir(), 'steady-runs-'));
  for (const { name, build } of programs) console.error(`${name}: ${build}`);
  console.error(`Seed ${SEED}. The runs, the report and the plots go to ${folder}.`);
  await measureSteady({
    loads,
    programs,
    rounds,
    folder,
    isTogether: flags.together,
    onRun: (run) => console.error(formatRun(run)),
  });
  return folder;
}

function report(folder: string): void {
  const runs = readRuns(folder);
  const comparisons = steadyFigures(runs);
  const markdown = formatReport(comparisons);
  writeFileSync(join(folder, 'report.md'), markdown);
  for (const comparison of comparisons.filter(({ results }) => results.length > 0)) {
    const { name } = comparison.load;
    const place = comparisons.filter(({ load }) => load.name === name).indexOf(comparison);
    writeFileSync(join(folder, `${name}${place === 0 ? '' : `-${place + 1}`}.svg`), plotSteady(comparison));
  }
  console.log(markdown);
  if (runs.some((run) => run.contender !== 'etcd' && hasFailed(run))) process.exitCode = 1;
}

// The harness kills the members and removes their data on an exit, but not on a signal.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => process.exit(1));
try {
  if (isCloud) await benchCloud();
  else report(flags.report ?? (await measure()));
} catch (error) {
  console.error(`steady: ${error instanceof Error ? error.message : String(error)}`);
  process.exit(1);
}
