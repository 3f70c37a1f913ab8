/**
 * Measures apply time by request kind and outcome. Reading the clock costs more than applying some entries, so a batch
 * is timed as a whole and its duration is divided evenly among its entries.
 */
import { BucketHistogram, exponentialBounds } from '../../base/stdx/index.ts';
import type { RequestKind } from '../../rpc/wire/index.ts';

/** Every request kind is less than this. */
const KINDS_MAX = 128;

export interface ApplyCount {
  readonly kind: RequestKind;
  readonly success: boolean;
  readonly seconds: BucketHistogram;
}

export class ApplyCounters {
  /** Indexed by request kind. The counts of failed requests start at {@link KINDS_MAX}. */
  readonly #counts: (ApplyCount | undefined)[] = new Array(2 * KINDS_MAX).fill(undefined);
  readonly #inBatch = new Int32Array(2 * KINDS_MAX);
  /** The indexes of `#inBatch` that are in use. */
  #used: number[] = [];
  #batchSize = 0;

  /** Counts an applied entry of the current batch. */
  note(kind: RequestKind, success: boolean): void {
    const at = success ? kind : kind + KINDS_MAX;
    if (this.#inBatch[at]!++ === 0) this.#used.push(at);
    this.#batchSize++;
  }

  /** Ends the current batch, which took `seconds`. */
  endBatch(seconds: number): void {
    if (this.#batchSize === 0) return;
    const share = seconds / this.#batchSize;
    for (const at of this.#used) {
      this.#countAt(at).seconds.observe(share, this.#inBatch[at]!);
      this.#inBatch[at] = 0;
    }
    this.#used = [];
    this.#batchSize = 0;
  }

  *all(): Generator<ApplyCount> {
    for (const count of this.#counts) if (count !== undefined) yield count;
  }

  #countAt(at: number): ApplyCount {
    const success = at < KINDS_MAX;
    return (this.#counts[at] ??= {
      kind: (success ? at : at - KINDS_MAX) as RequestKind,
      success,
      seconds: new BucketHistogram(exponentialBounds(0.0001, 2, 20)),
    });
  }
}
