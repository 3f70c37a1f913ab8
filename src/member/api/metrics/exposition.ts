/**
 * Writes Prometheus' text format, version 0.0.4.
 *
 * No registry is used. Counters are plain numbers where they are counted, so counting costs one increment. A registry
 * would need an object with a hashed label set for each of about two thousand series, refilled at each scrape only to
 * be printed.
 */
import type { BucketHistogram } from '../../../base/stdx/index.ts';

export const EXPOSITION_CONTENT_TYPE = 'text/plain; version=0.0.4; charset=utf-8';

export type MetricType = 'counter' | 'gauge' | 'histogram';

/** Names and values, in the order in which they are printed. */
export type Labels = Readonly<Record<string, string>>;

export class Exposition {
  /** The text of each metric by its name. */
  readonly #families = new Map<string, string>();
  /** False for the metrics that are left out. */
  readonly wants: (name: string) => boolean;

  constructor(wants: (name: string) => boolean = () => true) {
    this.wants = wants;
  }

  counter(name: string, help: string, value: number): void {
    this.series(name, 'counter', help, [[{}, value]]);
  }

  gauge(name: string, help: string, value: number): void {
    this.series(name, 'gauge', help, [[{}, value]]);
  }

  /** One value for each set of labels; without any the metric is left out, as Prometheus' libraries do. */
  series(
    name: string,
    type: 'counter' | 'gauge',
    help: string,
    samples: Iterable<readonly [Labels, number]>,
  ): void {
    if (!this.wants(name)) return;
    let text = '';
    for (const [labels, value] of samples) text += `${name}${labelText(labels)} ${numberText(value)}\n`;
    this.#add(name, type, help, text);
  }

  /** Counters with one further label, which comes first. Each sample has a count for each of its `values`, which need no escaping. */
  countersBy(
    name: string,
    help: string,
    label: string,
    values: readonly string[],
    samples: Iterable<readonly [Labels, Float64Array]>,
  ): void {
    if (!this.wants(name)) return;
    let text = '';
    for (const [labels, counts] of samples) {
      const pairs = labelPairs(labels);
      text += remembered(counts, `${name}${pairs} ${counts.join()}`, () =>
        values.map((value, i) => `${name}{${label}="${value}",${pairs}} ${numberText(counts[i]!)}\n`),
      );
    }
    this.#add(name, 'counter', help, text);
  }

  histogram(name: string, help: string, histogram: BucketHistogram): void {
    this.histograms(name, help, [[{}, histogram]]);
  }

  /** One histogram for each set of labels. */
  histograms(name: string, help: string, samples: Iterable<readonly [Labels, BucketHistogram]>): void {
    if (!this.wants(name)) return;
    let text = '';
    for (const [labels, histogram] of samples) text += histogramText(name, labels, histogram);
    this.#add(name, 'histogram', help, text);
  }

  /** All metrics in the order of their names, and then `more`, which is text of this format already. */
  text(more = ''): string {
    const names = [...this.#families.keys()].sort();
    return [...names.map((name) => this.#families.get(name)), more].join('');
  }

  #add(name: string, type: MetricType, help: string, text: string): void {
    if (text === '') return;
    this.#families.set(name, `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${text}`);
  }
}

const lastTexts = new WeakMap<object, { readonly state: string; readonly text: string }>();

/** Most lines are counts by status and buckets, and few of those change between two scrapes. `state` must determine the lines. */
function remembered(source: object, state: string, linesOf: () => string[]): string {
  const last = lastTexts.get(source);
  if (last?.state === state) return last.text;
  const text = linesOf().join('');
  lastTexts.set(source, { state, text });
  return text;
}

function histogramText(name: string, labels: Labels, histogram: BucketHistogram): string {
  const { bounds, counts, sum } = histogram;
  const inner = labelPairs(labels);
  return remembered(histogram, `${name}${inner} ${sum} ${counts.join()}`, () => {
    const head = `${name}_bucket{${inner === '' ? '' : `${inner},`}le="`;
    const braces = inner === '' ? '' : `{${inner}}`;
    let count = 0;
    const buckets = Array.from(counts, (inBucket, i) => {
      count += inBucket;
      return `${head}${numberText(bounds[i] ?? Number.POSITIVE_INFINITY)}"} ${numberText(count)}\n`;
    });
    return [
      ...buckets,
      `${name}_sum${braces} ${numberText(sum)}\n${name}_count${braces} ${numberText(count)}\n`,
    ];
  });
}

function labelText(labels: Labels): string {
  const inner = labelPairs(labels);
  return inner === '' ? '' : `{${inner}}`;
}

function labelPairs(labels: Labels): string {
  const pairs: string[] = [];
  for (const name in labels) pairs.push(`${name}="${escaped(labels[name]!)}"`);
  return pairs.join(',');
}

function escaped(value: string): string {
  return /[\\"\n]/.test(value)
    ? value.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n')
    : value;
}

/**
 * A number as Go prints it: rules match the bounds of buckets as text, so `le` must read as it does in etcd. Go's
 * shortest form has an exponent of two digits from a million on, and below a ten-thousandth.
 */
export function numberText(value: number): string {
  if (value === 0 || (value >= 1e-4 && value < 1e6)) return String(value);
  if (!Number.isFinite(value)) return Number.isNaN(value) ? 'NaN' : value > 0 ? '+Inf' : '-Inf';
  const [mantissa, exponentText] = value.toExponential().split('e') as [string, string];
  const exponent = Number(exponentText);
  if (exponent >= -4 && exponent < 6) return String(value);
  const digits = String(Math.abs(exponent)).padStart(2, '0');
  return `${mantissa}e${exponent < 0 ? '-' : '+'}${digits}`;
}
