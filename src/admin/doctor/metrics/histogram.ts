/** How long things took, as servers count it: how many took no longer than each bound. */
export class Histogram {
  /** Ascending; the last bound is `Infinity`. */
  readonly #buckets: readonly (readonly [bound: number, upTo: number])[];

  constructor(buckets: readonly (readonly [bound: number, upTo: number])[]) {
    this.#buckets = buckets;
  }

  get count(): number {
    return this.#buckets.at(-1)?.[1] ?? 0;
  }

  /** Returns the quantile, interpolated linearly within its bucket, or undefined if there are no samples. */
  quantile(part: number): number | undefined {
    const rank = part * this.count;
    const at = this.#buckets.findIndex(([, upTo]) => upTo >= rank && upTo > 0);
    if (at < 0) return undefined;
    const [bound, upTo] = this.#buckets[at]!;
    const [lower, below] = this.#buckets[at - 1] ?? [0, 0];
    if (bound === Number.POSITIVE_INFINITY) return lower;
    return lower + ((bound - lower) * (rank - below)) / (upTo - below);
  }

  /** The samples since an earlier reading of the same counters. */
  since(earlier: Histogram): Histogram {
    const before = new Map(earlier.#buckets);
    return new Histogram(
      this.#buckets.map(([bound, upTo]) => [bound, Math.max(0, upTo - (before.get(bound) ?? 0))]),
    );
  }
}
