/** The table of what each event leaves. */
import { MEASURES, type Subject } from './reading.ts';
import type { Outcome } from './rounds.ts';

const figure = (value: number): string =>
  `${Math.abs(value) >= 1 ? Math.round(value) : Number(value.toPrecision(1))}`;

function row(verdict: string, name: string, cells: readonly string[]): string {
  return verdict.padEnd(7) + name.padEnd(20) + cells.map((cell) => ` ${cell.padStart(13)}`).join('');
}

export const HEADING = [
  'What one event leaves, and in brackets the smallest leak that would have been seen. Sizes are in bytes.',
  row('', 'kind', ['events', ...MEASURES]),
].join('\n');

/** Each figure is that of the process in which it is largest. */
export function reportOf(
  name: string,
  events: number,
  { rounds, slopes }: Outcome,
  subjects: readonly Subject[],
): string {
  const cells = MEASURES.map((wanted) => {
    const some = slopes.filter(({ measure }) => measure === wanted);
    const most = (field: 'growth' | 'resolution'): string =>
      figure(Math.max(...some.map((slope) => slope[field])) / events);
    return `${most('growth')} (${most('resolution')})`;
  });
  const leaks = slopes
    .filter(({ isRising }) => isRising)
    .map(
      ({ subject, measure, growth }) =>
        `       ${subjects[subject].name}: ${measure} grows by ${figure(growth / events)} with each event`,
    );
  return [row(leaks.length === 0 ? 'ok' : 'LEAKS', name, [`${rounds} x ${events}`, ...cells]), ...leaks].join(
    '\n',
  );
}
