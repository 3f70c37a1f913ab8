/** Adds up the pages of Usage in bounded memory. */
import { equalBytes } from '../../base/stdx/index.ts';
import { Child, type UsageResponse } from '../../rpc/wire/index.ts';

const LARGEST_KEYS = 10;

export function sumOf(a: Child, b: Child): Child {
  return {
    ...a,
    keys: a.keys + b.keys,
    bytes: a.bytes + b.bytes,
    historyBytes: a.historyBytes + b.historyBytes,
  };
}

const bySize = (a: Child, b: Child): number => b.bytes + b.historyBytes - (a.bytes + a.historyBytes);

export class UsageSum {
  /** The keys that are in no child prefix. */
  direct = Child.create({});
  /** Everything so far. */
  whole = Child.create({});
  largestKeys: readonly Child[] = [];
  /** The number of child prefixes so far. */
  prefixCount = 0;
  readonly #keptMax: number;
  #kept: Child[] = [];
  /** The last prefix, which the next page may continue. */
  #open: Child | undefined;

  /** Keeps the `keptMax` largest prefixes. */
  constructor(keptMax: number) {
    this.#keptMax = keptMax;
  }

  add({ children, direct, largest }: Pick<UsageResponse, 'children' | 'direct' | 'largest'>): void {
    for (const child of children) {
      this.whole = sumOf(this.whole, child);
      if (this.#open !== undefined && equalBytes(this.#open.key, child.key)) {
        this.#open = sumOf(this.#open, child);
        continue;
      }
      if (this.#open !== undefined) this.#kept.push(this.#open);
      this.#open = child;
      this.prefixCount++;
    }
    this.#kept = this.#kept.sort(bySize).slice(0, this.#keptMax);
    if (direct !== undefined)
      [this.direct, this.whole] = [sumOf(direct, this.direct), sumOf(this.whole, direct)];
    this.largestKeys = [...this.largestKeys, ...largest].sort(bySize).slice(0, LARGEST_KEYS);
  }

  /** The largest prefixes, in descending order. */
  get prefixes(): Child[] {
    return [...this.#kept, ...(this.#open === undefined ? [] : [this.#open])]
      .sort(bySize)
      .slice(0, this.#keptMax);
  }

  /** The sum of the prefixes that {@link prefixes} leaves out. */
  get others(): Child {
    const { keys, bytes, historyBytes } = this.prefixes.reduce(sumOf, this.direct);
    return sumOf(this.whole, Child.create({ keys: -keys, bytes: -bytes, historyBytes: -historyBytes }));
  }
}
