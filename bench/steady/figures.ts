/** The figures of a run, and their medians and ratios over several. */
import { median, pairedRatio, type Ratio } from '../samples.ts';
import type { Load } from './loads.ts';
import type { RequestKind, Run } from './runs.ts';

export const MIB = 2 ** 20;
/** Without compaction the growth is about 100%. The margin is for pages that are partly used. */
const LEVEL_GROWTH_PERCENT_MAX = 25;
/** Each period begins with a compaction, which is assumed to last for this share of it. */
const COMPACTING_SHARE = 1 / 3;

export const TITLES = {
  writesPerSecond: 'Writes per second',
  cpuMicrosPerWrite: 'CPU time per write, µs',
  p50Ms: 'Write p50, ms',
  p99Ms: 'Write p99, ms',
  p99BetweenMs: 'Write p99 between compactions, ms',
  slowestMs: 'Slowest write, ms',
  readP99Ms: 'Read p99, ms',
  listP50Ms: 'List p50, ms',
  commitP99Ms: 'Backend commit p99 of the whole run, ms',
  peakMiB: 'Peak anonymous memory, largest member, MiB',
  meanPeakMiB: 'Peak anonymous memory, mean of the members, MiB',
  fileMiB: 'Peak database size, MiB',
  inUseMiB: 'Peak database in use, MiB',
  growthPercent: 'Growth in use, % of the bytes written',
  stolenPercent: 'Stolen CPU time, % of all cores',
} as const;

export type Figure = keyof typeof TITLES;
/** NaN where a run has no samples for a figure. */
export type Figures = Readonly<Record<Figure, number>>;

export interface Result {
  readonly contender: string;
  /** The runs that have valid figures. */
  readonly runs: readonly (Run & { readonly figures: Figures })[];
  readonly medians: Figures;
}

/** The runs of one load with the same settings. */
export interface Comparison {
  readonly load: Load;
  readonly isTogether: boolean;
  /** etcd is the first and `quoin` the last. */
  readonly results: readonly Result[];
  readonly failedRuns: readonly Run[];
}

export const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);
const mean = (values: readonly number[]): number => sum(values) / values.length;
const peak = (values: readonly number[]): number => quantile(values, 1);

export function quantile(values: readonly number[], share: number): number {
  return Float64Array.from(values).sort()[Math.floor(share * (values.length - 1))] ?? Number.NaN;
}

/** At most the first half of the periods, rounded down. */
export function warmUpSeconds({ seconds, periodSeconds, warmUpPeriods }: Load): number {
  return Math.min(warmUpPeriods ?? Infinity, Math.floor(seconds / periodSeconds / 2)) * periodSeconds;
}

/**
 * The least-squares slope of the bytes in use over the bytes written, at the ends of the periods. The writes of the last two
 * periods are deducted: no compaction has covered them yet, and they vary with the rate and with a few large values.
 */
function growthOf({ load, database }: Run): number {
  const ends = database.filter(({ atSeconds }) => atSeconds % load.periodSeconds === 0);
  const points = ends.flatMap(({ atSeconds, inUseBytes, writtenBytes }) => {
    const compacted = ends.find((end) => end.atSeconds === atSeconds - 2 * load.periodSeconds);
    if (compacted === undefined || atSeconds < warmUpSeconds(load)) return [];
    return [{ x: writtenBytes, y: inUseBytes - (writtenBytes - compacted.writtenBytes) }];
  });
  const centre = mean(points.map(({ x }) => x));
  return sum(points.map(({ x, y }) => (x - centre) * y)) / sum(points.map(({ x }) => (x - centre) ** 2));
}

/** Undefined if the run cannot tell. */
export function compactionKeepsUp({ growthPercent }: Figures): boolean | undefined {
  return Number.isNaN(growthPercent) ? undefined : growthPercent <= LEVEL_GROWTH_PERCENT_MAX;
}

export function figuresOf(run: Run): Figures {
  const from = warmUpSeconds(run.load);
  const ticks = run.ticks.slice(from);
  const database = run.database.filter(({ atSeconds }) => atSeconds > from);
  const latency = (kind: RequestKind, share: number): number =>
    quantile(ticks.flatMap((tick) => tick.latenciesMs[kind]).concat(run.lateMs[kind]), share);
  const { periodSeconds } = run.load;
  const between = ticks.filter((_, second) => second % periodSeconds >= periodSeconds * COMPACTING_SHARE);
  const writes = sum(ticks.map((tick) => tick.latenciesMs.write.length));
  const seconds = sum(ticks.map((tick) => tick.seconds));
  const peaks = Array.from({ length: run.load.members }, (_, i) =>
    peak(ticks.map((tick) => tick.anonymousBytes[i]!)),
  );
  return {
    writesPerSecond: writes / seconds,
    cpuMicrosPerWrite: (1e6 * sum(ticks.map((tick) => tick.cpuSeconds))) / writes,
    p50Ms: latency('write', 0.5),
    p99Ms: latency('write', 0.99),
    p99BetweenMs: quantile(
      between.flatMap((tick) => tick.latenciesMs.write),
      0.99,
    ),
    slowestMs: latency('write', 1),
    readP99Ms: latency('read', 0.99),
    listP50Ms: latency('list', 0.5),
    commitP99Ms: run.commitP99Ms ?? Number.NaN,
    peakMiB: peak(peaks) / MIB,
    meanPeakMiB: mean(peaks) / MIB,
    fileMiB: peak(database.map((sample) => sample.fileBytes)) / MIB,
    inUseMiB: peak(database.map((sample) => sample.inUseBytes)) / MIB,
    growthPercent: 100 * growthOf(run),
    stolenPercent: sum(ticks.map((tick) => tick.stolenPercent * tick.seconds)) / seconds,
  };
}

export function hasFailed({ failures }: Run): boolean {
  return failures.requests + failures.watches > 0 || failures.fatal !== undefined;
}

export function valuesOf(runs: Result['runs'], figure: Figure): number[] {
  return runs.map(({ figures }) => figures[figure]).filter((value) => !Number.isNaN(value));
}

/** The range is of the rounds that both took part in. It is not finite if there are none. */
export function ratioOf(result: Result, base: Result, figure: Figure): Ratio {
  const pairs = result.runs.flatMap((run) =>
    base.runs
      .filter(({ round }) => round === run.round)
      .map(({ figures }) => [figures[figure], run.figures[figure]] as const),
  );
  const range = pairedRatio(
    pairs.map(([a]) => a),
    pairs.map(([, b]) => b),
  );
  return { ...range, ofMedians: result.medians[figure] / base.medians[figure] };
}

function groupBy(runs: readonly Run[], keyOf: (run: Run) => string): Run[][] {
  return [...new Set(runs.map(keyOf))].map((key) => runs.filter((run) => keyOf(run) === key));
}

function resultOf(group: readonly Run[]): Result {
  const runs = group.map((run) => ({ ...run, figures: figuresOf(run) }));
  const medians = Object.keys(TITLES).map((figure) => [figure, median(valuesOf(runs, figure as Figure))]);
  return { contender: group[0]!.contender, runs, medians: Object.fromEntries(medians) };
}

/** The figures of saved runs: `steadyFigures(readRuns(folder))`. */
export function steadyFigures(runs: readonly Run[]): Comparison[] {
  const rank = ({ contender }: Result): number =>
    Number(contender === 'quoin') - Number(contender === 'etcd');
  return groupBy(runs, (run) => JSON.stringify([run.load, run.isTogether])).map((group) => {
    const { load, isTogether } = group[0]!;
    const valid = group.filter(({ failures }) => failures.fatal === undefined);
    const results = groupBy(valid, (run) => run.contender).map(resultOf);
    return {
      load,
      isTogether,
      results: results.sort((a, b) => rank(a) - rank(b)),
      failedRuns: group.filter(hasFailed),
    };
  });
}
