/** Combines the rounds of a row, judges Quoin's figures, and formats the table. */
import type { Program } from '../../tests/support/harness/index.ts';
import { formatColumns, median } from '../samples.ts';
import type { Figures, Row } from './row.ts';

export interface Line {
  readonly figure: string;
  /** Undefined if etcd did not run. */
  readonly etcd: number | undefined;
  readonly quoin: number;
  readonly must: number | undefined;
  readonly isMissed: boolean;
}

type Samples = Readonly<Record<Program, readonly Figures[]>>;

export type Result = { readonly name: string } & (
  | { readonly skipped: string }
  | { readonly error: string }
  | { readonly lines: readonly Line[]; readonly samples: Samples }
);

function combine(figure: string, rounds: readonly Figures[]): number {
  const values = rounds.map((round) => round[figure] ?? Number.NaN);
  return figure.endsWith(' ms') ? median(values) : values.reduce((sum, value) => sum + value, 0);
}

export function summarize({ name, must: limits }: Pick<Row, 'name' | 'must'>, samples: Samples): Result {
  const lines = Object.keys({ ...samples.quoin[0], ...limits }).map((figure) => {
    const [quoin, must] = [combine(figure, samples.quoin), limits[figure]];
    const etcd = samples.etcd.length === 0 ? undefined : combine(figure, samples.etcd);
    // A figure that was not measured is NaN, and misses its limit.
    return { figure, etcd, quoin, must, isMissed: must !== undefined && !(quoin <= must) };
  });
  return { name, lines, samples };
}

export function hasMissed(result: Result): boolean {
  return 'error' in result || ('lines' in result && result.lines.some((line) => line.isMissed));
}

function cell(value: number | undefined): string {
  if (value === undefined) return '-';
  return value === Number.POSITIVE_INFINITY ? 'never' : Math.round(value).toLocaleString('en-US');
}

export function formatTable(results: readonly Result[]): string {
  const table = [['', 'etcd', 'quoin', 'at most', 'must']];
  const notes: string[] = [];
  for (const result of results) {
    if ('skipped' in result) notes.push(`${result.name}: skipped: ${result.skipped}`);
    else if ('error' in result) notes.push(`${result.name}: FAILED: ${result.error}`);
    else {
      const verdict = hasMissed(result) ? 'MISSED' : 'met';
      const hasMust = result.lines.some(({ must }) => must !== undefined);
      table.push([result.name, '', '', '', hasMust ? verdict : 'none']);
      for (const { figure, etcd, quoin, must, isMissed } of result.lines)
        table.push([`  ${figure}`, cell(etcd), cell(quoin), cell(must), isMissed ? '<--' : '']);
    }
  }
  return [formatColumns(table), ...notes].join('\n');
}
