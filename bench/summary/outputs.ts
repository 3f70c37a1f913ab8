/** Reads the outputs of the benchmarks into one form. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describeDisks, describeFailure } from '../cloud/report.ts';
import * as cloud from '../cloud/runs.ts';
import type { Result } from '../failover/report.ts';
import type { LoadResult } from '../loads.ts';
import type { Figures } from '../paired-loads.ts';
import { compactionKeepsUp, figuresOf, hasFailed } from '../steady/figures.ts';
import { readRuns } from '../steady/runs.ts';
import * as sweep from '../sweep/report.ts';

/** For each figure, etcd's and Quoin's values by round. */
export type Samples = Readonly<Record<string, readonly [number[], number[]]>>;

export interface Output {
  /** The benchmark's flag for the path. */
  readonly flag: string;
  read(path: string): { samples: Samples; notes?: string[] };
}

type Side = 'etcd' | 'quoin';

const readJson = <T>(path: string): T => JSON.parse(readFileSync(path, 'utf8'));

function byFigure(roundsOf: (side: Side) => readonly Figures[], prefix = ''): Samples {
  const [etcd, quoin] = [roundsOf('etcd'), roundsOf('quoin')];
  return Object.fromEntries(
    Object.keys(quoin[0] ?? {}).map((key) => [
      prefix + key,
      [etcd.map((round) => round[key]!), quoin.map((round) => round[key]!)],
    ]),
  );
}

export const PAIRED: Output = { flag: '--json', read: (path) => ({ samples: readJson(path) }) };

export const STEADY: Output = {
  flag: '--out',
  read(folder) {
    if (!existsSync(join(folder, 'report.md'))) throw new Error('it has not finished its rounds');
    const runs = readRuns(folder);
    const notes: string[] = [];
    for (const run of runs) {
      const { contender, failures } = run;
      if (failures.fatal !== undefined) throw new Error(`${contender}: ${failures.fatal}`);
      if (hasFailed(run)) notes.push(`a run of ${contender} had failures (${failures.firstError})`);
      if (compactionKeepsUp(figuresOf(run)) === false)
        notes.push(`compaction fell behind in a run of ${contender}`);
    }
    return {
      samples: byFigure((side) => runs.filter((run) => run.contender === side).map(figuresOf)),
      notes,
    };
  },
};

/** Its keys are like `open-loop at 4 ms: put, leader p50`. */
export const CLOUD: Output = {
  flag: '--out',
  read(folder) {
    if (!existsSync(join(folder, cloud.REPORT_FILE))) throw new Error('it has not finished its rounds');
    const samples: Record<string, [number[], number[]]> = {};
    const notes: string[] = [];
    for (const run of cloud.readRuns(folder)) {
      const { setting, contender, latencies, figures } = run;
      if (cloud.hasFailed(run)) {
        const note = `${contender} in ${setting.load} (${describeDisks(setting)}): ${describeFailure(run)}`;
        if (run.fatal !== undefined) throw new Error(note);
        notes.push(note);
      }
      const all: Record<string, number> = { ...figures };
      for (const [name, { p50, p99 }] of Object.entries(latencies))
        Object.assign(all, { [`${name} p50`]: p50, [`${name} p99`]: p99 });
      for (const [name, value] of Object.entries(all)) {
        const sides = (samples[`${setting.load} at ${setting.flushMs} ms: ${name}`] ??= [[], []]);
        sides[contender === 'etcd' ? 0 : 1].push(value);
      }
    }
    return { samples, notes };
  },
};

export const VERSUS: Output = {
  flag: '--json',
  read(path) {
    const { loads } = readJson<{ loads: ({ name: string } & Record<Side, LoadResult[]>)[] }>(path);
    const flatten = ({ latencyMs, ...rest }: LoadResult): Figures => ({ ...rest, ...latencyMs });
    const each = loads.map((load) => byFigure((side) => load[side].map(flatten), `${load.name}: `));
    return { samples: Object.assign({}, ...each) };
  },
};

export const FAILOVER: Output = {
  flag: '--json',
  read(path) {
    const [result] = readJson<{ results: [Result] }>(path).results;
    if (!('samples' in result)) throw new Error('error' in result ? result.error : result.skipped);
    return { samples: byFigure((side) => result.samples[side]) };
  },
};

/** Its rows are too many for the table, so only their counts are kept. */
export const SWEEP: Output = {
  flag: '--json',
  read(path) {
    const { isComplete, results } = readJson<{ isComplete: boolean; results: sweep.Result[] }>(path);
    if (!isComplete) throw new Error('it has not finished its rows');
    return { samples: {}, notes: sweep.formatCounts(results) };
  },
};

export const GROWTH: Output = {
  flag: '--json',
  read(path) {
    const steps = readJson<Record<Side, Record<'compaction' | 'join', { seconds: number }>>>(path);
    return {
      samples: byFigure((side) => [
        { compaction: steps[side].compaction.seconds, join: steps[side].join.seconds },
      ]),
    };
  },
};
