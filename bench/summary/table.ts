/** The saved parts as Markdown. */
import { median, pairedRatio } from '../samples.ts';
import type { Samples } from './outputs.ts';
import type { Part } from './parts.ts';

export interface Saved {
  /** The builds and the machine. */
  readonly setup: string;
  readonly stolenPercent: number;
  readonly notes: readonly string[];
  readonly samples: Samples;
}

/** Throws unless both sides have a value for each round. */
export function samplesOf(samples: Samples, key: string): Samples[string] {
  const [etcd, quoin] = samples[key] ?? [[], []];
  if (etcd.length === 0 || etcd.length !== quoin.length || ![...etcd, ...quoin].every(Number.isFinite))
    throw new Error(`the figure "${key}" is incomplete`);
  return [etcd, quoin];
}

const format = (value: number, digits: number): string =>
  value.toLocaleString('en-US', { maximumSignificantDigits: digits });

function cellsOf([etcd, quoin]: Samples[string]): string[] {
  const { ofMedians, min, max } = pairedRatio(etcd, quoin);
  const ratio = (value: number): string => (value < 0.1 ? format(value, 2) : value.toFixed(2));
  const range = etcd.length === 1 ? 'one run' : `${ratio(min)} to ${ratio(max)}`;
  return [format(median(etcd), 3), format(median(quoin), 3), `${ratio(ofMedians)}x (${range})`];
}

/** `obstacles` says why parts that are not saved cannot be measured here. */
export function formatSummary(
  parts: readonly Part[],
  saved: ReadonlyMap<string, Saved>,
  obstacles: ReadonlyMap<string, string> = new Map(),
): string {
  const done = parts
    .filter(({ name }) => saved.has(name))
    .map((part) => ({ ...part, ...saved.get(part.name)! }));
  const missing = parts.filter(({ name }) => !saved.has(name) && !obstacles.has(name));
  const names = (some: readonly Part[]): string => some.map(({ name }) => name).join(', ');
  const lines = done.flatMap(({ rows, samples }) =>
    rows.map(([load, figure, key], i) => [
      load === rows[i - 1]?.[0] ? '' : load,
      figure,
      ...cellsOf(samplesOf(samples, key)),
    ]),
  );
  const setups = [...new Set(done.map(({ setup }) => setup))];
  return [
    '| Load | Figure | etcd | Quoin | Quoin / etcd (range) |',
    '| --- | --- | ---: | ---: | ---: |',
    ...lines.map((cells) => `| ${cells.join(' | ')} |`),
    '',
    ...setups.map((setup) =>
      setups.length === 1
        ? `- ${setup}.`
        : `- **Only ${names(done.filter((part) => part.setup === setup))}:** ${setup}.`,
    ),
    `- Stolen CPU time: ${done.map(({ name, stolenPercent }) => `${name} ${stolenPercent.toFixed(1)}%`).join(', ')}.`,
    ...done.flatMap(({ name, notes }) => notes.map((note) => `- **${name}:** ${note}.`)),
    ...[...obstacles].map(([name, obstacle]) => `- **${name}:** its rows are skipped, because ${obstacle}.`),
    ...(missing.length > 0 ? [`- **Not measured:** ${names(missing)}.`] : []),
  ].join('\n');
}
