/** A member's counters, read from the text of its `/metrics`. */
import { Histogram } from './histogram.ts';

const SAMPLE = /^([a-zA-Z_:][\w:]*)(?:\{(.*)\})? (\S+)/;
const LABEL = /(\w+)="((?:[^"\\]|\\.)*)"/g;

export type Labels = Readonly<Record<string, string>>;

interface Sample {
  readonly labels: Labels;
  readonly value: number;
}

export class Metrics {
  /** Labels are read when they are asked for: most lines never are. */
  readonly #lines = new Map<string, (readonly [labels: string, value: number])[]>();
  /** Cached, because `top` makes hundreds of queries against the thousand samples of one name. */
  readonly #samples = new Map<string, readonly Sample[]>();

  constructor(text: string) {
    for (const line of text.split('\n')) {
      if (line.startsWith('#')) continue;
      const match = SAMPLE.exec(line);
      if (match === null) continue;
      const [, name, labels = '', value] = match;
      const entry = [labels, Number(value!.replace('Inf', 'Infinity'))] as const;
      const known = this.#lines.get(name!);
      if (known === undefined) this.#lines.set(name!, [entry]);
      else known.push(entry);
    }
  }

  /** Drops a metric, and returns this. */
  without(name: string): this {
    this.#lines.delete(name);
    this.#samples.delete(name);
    return this;
  }

  /** Returns the samples of a name that have these labels. */
  samples(name: string, wanted: Labels = {}): Sample[] {
    let all = this.#samples.get(name);
    if (all === undefined) {
      all = (this.#lines.get(name) ?? []).map(([text, value]) => ({ labels: labelsOf(text), value }));
      this.#samples.set(name, all);
    }
    const pairs = Object.entries(wanted);
    return all.filter(({ labels }) => pairs.every(([key, value]) => labels[key] === value));
  }

  /** The samples of a name together; undefined if there are none. */
  sum(name: string, wanted: Labels = {}): number | undefined {
    const samples = this.samples(name, wanted);
    return samples.length === 0 ? undefined : samples.reduce((sum, { value }) => sum + value, 0);
  }

  /** All series of the name as one; without buckets nothing was observed. */
  histogram(name: string, wanted: Labels = {}): Histogram {
    const counts = new Map<number, number>();
    for (const { labels, value } of this.samples(`${name}_bucket`, wanted)) {
      const bound = Number(labels['le']!.replace('Inf', 'Infinity'));
      counts.set(bound, (counts.get(bound) ?? 0) + value);
    }
    return new Histogram([...counts].sort(([a], [b]) => a - b));
  }
}

function labelsOf(text: string): Labels {
  const labels: Record<string, string> = {};
  for (let match = LABEL.exec(text); match !== null; match = LABEL.exec(text)) labels[match[1]!] = match[2]!;
  return labels;
}
