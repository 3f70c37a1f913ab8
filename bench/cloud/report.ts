/** The runs as Markdown, with a table for each kind of disk. */
import { median } from '../samples.ts';
import { hasFailed, type Latency, type Run, type Setting } from './runs.ts';

const PERCENTILES = ['p50', 'p99', 'max'] as const;
const KINDS = ['put', 'get', 'grant'];
const CLIENTS = ['leader', 'followers', 'all'];
const REASON_CHARACTERS_MAX = 400;

const unique = <T>(values: readonly T[]): T[] => [...new Set(values)];
const format = (value: number, digits = 3): string =>
  value.toLocaleString('en-US', { maximumSignificantDigits: digits });

function groupBy(runs: readonly Run[], keyOf: (run: Run) => string): [string, Run[]][] {
  return unique(runs.map(keyOf)).map((key) => [key, runs.filter((run) => keyOf(run) === key)]);
}

export function describeDisks({ disks, flushMs, roundTripMs }: Setting): string {
  const disk = disks === 'volume' ? 'Volumes with flushes' : 'Equal syncs';
  return `${disk} of ${flushMs} ms, round trip ${roundTripMs} ms`;
}

export function describeFailure({ fatal, firstError, latencies }: Run): string {
  const failed = Object.entries(latencies).reduce(
    (sum, [name, row]) => sum + (name.endsWith(', all') ? 0 : row.failed),
    0,
  );
  const reason = fatal ?? `${failed} of its requests failed, the first with ${firstError}`;
  return reason.replace(/\s+/g, ' ').trim().slice(0, REASON_CHARACTERS_MAX);
}

/** One contender's medians in a row of the table. There are none if no run got that far. */
interface Cell {
  readonly medians: readonly number[];
  readonly failed: number;
}

function latencyCell(runs: readonly Run[], name: string): Cell {
  const rows = runs.flatMap(({ latencies }): Latency | [] => latencies[name] ?? []);
  const medians = rows.length === 0 ? [] : PERCENTILES.map((key) => median(rows.map((row) => row[key])));
  return { medians, failed: rows.reduce((sum, { failed }) => sum + failed, 0) };
}

function figureCell(runs: readonly Run[], name: string): Cell {
  const values = runs.flatMap(({ figures }) => figures[name] ?? []);
  return { medians: values.length === 0 ? [] : [median(values)], failed: 0 };
}

/** Puts and gets come before the event's own requests, and the leader's clients before the others. */
function placeOf(name: string): number {
  const [kind, clients] = name.split(', ') as [string, string];
  return (
    (KINDS.includes(kind) ? KINDS.indexOf(kind) : KINDS.length) * CLIENTS.length + CLIENTS.indexOf(clients)
  );
}

/** `sides` has the runs of each contender. The ratios are to the first. */
function rowsOf(sides: readonly Run[][]): string[][] {
  const row = (label: string, cells: readonly Cell[]): string[] => {
    const base = cells[0]!.medians;
    const ratio = (value: number, i: number): string => (base[i] ? `${format(value / base[i], 2)}x` : '-');
    const texts = cells.map(({ medians, failed }, side) => {
      if (medians.length === 0) return sides[side]!.length === 0 ? 'not run' : '**failed**';
      return medians.map((value) => format(value)).join(' / ') + (failed > 0 ? `, **${failed} failed**` : '');
    });
    return [label, ...texts, ...cells.slice(1).map(({ medians }) => medians.map(ratio).join(' / '))];
  };
  const namesOf = (field: 'latencies' | 'figures'): string[] =>
    unique(sides.flat().flatMap((run) => Object.keys(run[field])));
  const rows = [
    ...namesOf('latencies')
      .sort((a, b) => placeOf(a) - placeOf(b))
      .map((name) =>
        row(
          name,
          sides.map((runs) => latencyCell(runs, name)),
        ),
      ),
    ...namesOf('figures').map((name) =>
      row(
        name,
        sides.map((runs) => figureCell(runs, name)),
      ),
    ),
  ];
  return rows.length > 0
    ? rows
    : [
        row(
          '',
          sides.map(() => ({ medians: [], failed: 0 })),
        ),
      ];
}

function tableOf(runs: readonly Run[]): string[] {
  const names = unique(runs.map(({ contender }) => contender));
  const heads = [...names, ...names.slice(1).map((name) => `${name} / ${names[0]}`)];
  const lines = groupBy(runs, ({ setting }) => JSON.stringify(setting)).flatMap(([, same]) => {
    const sides = names.map((name) => same.filter(({ contender }) => contender === name));
    const { load, seconds } = same[0]!.setting;
    const title = `${load}, ${Math.max(...sides.map(({ length }) => length))} × ${seconds} s`;
    return rowsOf(sides).map((cells, i) => [i === 0 ? title : '', ...cells]);
  });
  return [['Load', 'Figure', ...heads], ['---', '---', ...heads.map(() => '---:')], ...lines].map(
    (cells) => `| ${cells.join(' | ')} |`,
  );
}

export function formatReport(runs: readonly Run[]): string {
  const sections = groupBy(runs, ({ setting }) => describeDisks(setting)).flatMap(([title, some]) => {
    const failures = some
      .filter(hasFailed)
      .map((run) => `- **${run.setting.load}, ${run.contender}:** ${describeFailure(run)}`);
    return [`## ${title}`, '', ...tableOf(some), '', ...(failures.length > 0 ? [...failures, ''] : [])];
  });
  return [
    ...sections,
    '- Latencies are p50 / p99 / max in ms, for the clients of the leader, of the followers, or of all members.',
    '- Figures are medians of the rounds, and failed requests are their sum.',
    ...unique(runs.map(({ contender, build, machine }) => `- ${contender}: ${build}; ${machine}.`)),
    `- Stolen CPU time: at most ${Math.max(...runs.map((run) => run.stolenPercent)).toFixed(1)}% of a run.`,
    '',
  ].join('\n');
}
