/** The figures as Markdown. */
import { formatRatio } from '../samples.ts';
import {
  type Comparison,
  compactionKeepsUp,
  type Figure,
  figuresOf,
  hasFailed,
  MIB,
  type Result,
  ratioOf,
  sum,
  TITLES,
  valuesOf,
  warmUpSeconds,
} from './figures.ts';
import { CLIENTS, type Load, valueSizes } from './loads.ts';
import type { Run } from './runs.ts';

function format(value: number): string {
  if (!Number.isFinite(value)) return 'unknown';
  return value.toLocaleString('en-US', { maximumFractionDigits: Math.abs(value) < 100 ? 1 : 0 });
}

export function describeLoad({ members, keys, writesPerSecond, periodSeconds }: Load): string {
  return [
    members === 1 ? 'one member' : `${members} members`,
    `${format(keys)} keys of ${format(sum(valueSizes(keys)) / MIB)} MiB in all`,
    writesPerSecond === 0 ? `${CLIENTS} clients` : `${format(writesPerSecond)} writes per second`,
    `a compaction every ${periodSeconds} s`,
  ].join(', ');
}

function describeFailures({ failures: { requests, watches, firstError, fatal } }: Run): string {
  if (fatal !== undefined) return `not counted, because ${fatal}`;
  return `${requests} failed requests and ${watches} broken watches; the first: ${firstError}`;
}

/** A line of progress. */
export function formatRun(run: Run): string {
  const { writesPerSecond, cpuMicrosPerWrite, p99Ms, peakMiB, stolenPercent } = figuresOf(run);
  const figures = `${format(writesPerSecond)} writes/s, ${format(cpuMicrosPerWrite)} µs each, p99 ${format(p99Ms)} ms, ${format(peakMiB)} MiB, ${format(stolenPercent)}% of CPU time stolen`;
  return `${run.load.name}, ${run.contender}: ${figures}${hasFailed(run) ? `; FAILED: ${describeFailures(run)}` : ''}`;
}

function medianCell({ runs, medians }: Result, figure: Figure): string {
  const values = valuesOf(runs, figure);
  const range = ` (${format(Math.min(...values))} to ${format(Math.max(...values))})`;
  return format(medians[figure]) + (values.length > 1 ? range : '');
}

function ratioCell(result: Result, base: Result, figure: Figure): string {
  const ratio = ratioOf(result, base, figure);
  if (figure.endsWith('Percent') || !Number.isFinite(ratio.ofMedians)) return '';
  return ratio.min < ratio.max ? formatRatio(ratio) : `${ratio.ofMedians.toFixed(2)}x`;
}

function compactionCell({ runs }: Result): string {
  const verdicts = runs.map(({ figures }) => compactionKeepsUp(figures));
  const behind = verdicts.filter((verdict) => verdict === false).length;
  if (behind > 0) return `**no**, in ${behind} of ${runs.length} runs`;
  return verdicts.includes(undefined) ? 'unknown' : 'yes';
}

function table({ load, results }: Comparison): string {
  const pairs = results.flatMap((base, i) => results.slice(i + 1).map((result) => [result, base] as const));
  const row = (
    title: string,
    cell: (result: Result) => string | number,
    ratio = (_a: Result, _b: Result) => '',
  ): string => `| ${[title, ...results.map(cell), ...pairs.map(([a, b]) => ratio(a, b))].join(' | ')} |`;
  const figures = (Object.keys(TITLES) as Figure[])
    .filter((figure) => figure !== 'meanPeakMiB' || load.members > 1)
    .filter((figure) => results.some(({ medians }) => !Number.isNaN(medians[figure])));
  return [
    row(
      'Figure',
      (result) => result.contender,
      (a, b) => `${a.contender} / ${b.contender}`,
    ),
    `| --- |${' ---: |'.repeat(results.length + pairs.length)}`,
    ...figures.map((figure) =>
      row(
        TITLES[figure],
        (result) => medianCell(result, figure),
        (a, b) => ratioCell(a, b, figure),
      ),
    ),
    row('Compaction keeps up', compactionCell),
    row('Failed requests', ({ runs }) => sum(runs.map(({ failures }) => failures.requests))),
    ...(load.isWatched
      ? [row('Broken watches', ({ runs }) => sum(runs.map(({ failures }) => failures.watches)))]
      : []),
    row('Runs', ({ runs }) => runs.length),
  ].join('\n');
}

function describeBuilds({ contender, runs }: Result): string {
  const builds = [...new Set(runs.map(({ build, machine }) => `${build}; ${machine}`))];
  return `- ${contender}${builds.length > 1 ? ' **mixes builds or machines**' : ''}: ${builds.join(' and ')}`;
}

export function formatReport(comparisons: readonly Comparison[]): string {
  const paragraphs = comparisons.flatMap((comparison) => {
    const { load, isTogether, results, failedRuns } = comparison;
    const order = isTogether ? '**at the same time**, on the same cores and disk' : 'one at a time';
    return [
      `### ${load.name}`,
      `The load: ${describeLoad(load)}.\nMedians and ranges of seconds ${warmUpSeconds(load)} to ${load.seconds}. The contenders ran ${order}.`,
      ...(results.length > 0 ? [table(comparison), results.map(describeBuilds).join('\n')] : []),
      ...failedRuns.map((run) => `**Failed:** ${run.contender} at ${run.round}: ${describeFailures(run)}`),
    ];
  });
  return `${paragraphs.join('\n\n')}\n`;
}
