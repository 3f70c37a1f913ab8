/** Plots latency, memory and the database's size over time. */
import { type Line, type Panel, plot } from '../plot.ts';
import { type Comparison, hasFailed, MIB, quantile, type Result, warmUpSeconds } from './figures.ts';
import { describeLoad } from './report.ts';
import type { Run, Tick } from './runs.ts';

/** The run with the median CPU time. An average of runs would flatten their peaks. */
function typicalRun({ runs }: Result): Run {
  return [...runs].sort((a, b) => a.figures.cpuMicrosPerWrite - b.figures.cpuMicrosPerWrite)[
    runs.length >> 1
  ]!;
}

function eachSecond(read: (tick: Tick) => number): (run: Run) => Line['points'] {
  return ({ ticks }) =>
    ticks.map((tick, i) => [i + 1, read(tick)] as const).filter(([, y]) => Number.isFinite(y));
}

export function plotSteady({ load, isTogether, results }: Comparison): string {
  const runs = results.map(typicalRun);
  const panel = (title: string, pointsOf: (run: Run) => Line['points']): Panel => ({
    title,
    mark: warmUpSeconds(load),
    lines: runs.map((run) => ({
      name: run.contender === 'quoin' ? 'Quoin' : run.contender,
      points: pointsOf(run),
    })),
  });
  const size = (title: string, field: 'fileBytes' | 'inUseBytes'): Panel =>
    panel(title, ({ database }) => database.map((sample) => [sample.atSeconds, sample[field] / MIB]));
  const failed = runs.filter(hasFailed).map(({ contender }) => ` (${contender} had failures)`);
  const latency = panel(
    `p99 of each second's writes, ms${failed.join('')}`,
    eachSecond((tick) => quantile(tick.latenciesMs.write, 0.99)),
  );
  const slowest = latency.lines
    .flatMap(({ points }) => points)
    .reduce((most, [, y]) => Math.max(most, y), 10);
  const rate = eachSecond((tick) => tick.latenciesMs.write.length / tick.seconds);
  return plot(
    [
      ...(load.writesPerSecond === 0 ? [panel('Writes per second', rate)] : []),
      { ...latency, decades: [0, Math.ceil(Math.log10(slowest))] },
      panel(
        'Anonymous memory of the largest member, MiB',
        eachSecond((tick) => Math.max(...tick.anonymousBytes) / MIB),
      ),
      size('Database in use, MiB', 'inUseBytes'),
      size('Database size, MiB', 'fileBytes'),
    ],
    `Seconds (${describeLoad(load)}${isTogether ? '; run at the same time' : ''})`,
    [0, 1, 2, 3, 4].map((quarter) => (quarter * load.seconds) / 4),
  );
}
