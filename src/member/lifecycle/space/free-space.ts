/** Tells free space that the next writes will use from free space that they will not, by the sizes between compactions. */
import { PAGES_PER_QUOTA_MAX } from '../../../base/platform/index.ts';
import { looseBytesOf } from '../../server/index.ts';
import {
  COMPACTION_INTERVAL_MS,
  FREE_SHARE_MIN,
  LOOSENESS_GROWTH,
  NEAR_QUOTA_GAIN,
  NEAR_QUOTA_SHARE,
  REFILL_WATCH_MS,
  UNUSED_COMPACTIONS,
  UNUSED_SHARE_MIN,
} from './limits.ts';

/** The pages of a nearly empty store say nothing about its records. */
const RECORD_BYTES_MIN = 1024 * 1024;

export interface SpaceSample {
  readonly atMs: number;
  readonly allocatedBytes: number;
  readonly inUseBytes: number;
  readonly leafBytes?: number;
  readonly recordBytes: number;
  /** The last compaction that has finished. */
  readonly compactedRevision: number;
}

/** The time from one compaction to the next. */
interface Period {
  readonly first: SpaceSample;
  inUseBytesMax: number;
}

function loosenessOf({ inUseBytes, recordBytes }: SpaceSample): number {
  return inUseBytes / Math.max(RECORD_BYTES_MIN, recordBytes);
}

export class FreeSpace {
  readonly #freeBytesMin: number;
  /** The current period comes last. The first one began before the member looked. */
  #periods: Period[] = [];
  #compactions = 0;
  /** The first of the latest samples that were all mostly free. */
  #mostlyFree: SpaceSample | undefined;
  #last: SpaceSample | undefined;
  /** The pages per byte of records that a defragmentation cannot be expected to lower. */
  #looseness = 1;

  constructor(freeBytesMin: number) {
    this.#freeBytesMin = freeBytesMin;
  }

  note(sample: SpaceSample): void {
    const { allocatedBytes, inUseBytes, compactedRevision } = sample;
    const current = this.#periods.at(-1);
    if (current?.first.compactedRevision === compactedRevision) {
      current.inUseBytesMax = Math.max(current.inUseBytesMax, inUseBytes);
    } else {
      if (current !== undefined) this.#compactions++;
      this.#periods = [
        ...this.#periods.slice(-UNUSED_COMPACTIONS),
        { first: sample, inUseBytesMax: inUseBytes },
      ];
    }
    if (inUseBytes >= allocatedBytes * (1 - FREE_SHARE_MIN)) this.#mostlyFree = undefined;
    else this.#mostlyFree ??= sample;
    this.#last = sample;
  }

  /**
   * Only a defragmentation that has not helped shows that the records need such pages. A compaction during it can leave
   * loose ones too.
   */
  noteCopied(before: SpaceSample, after: SpaceSample): void {
    this.note(after);
    const looseness = loosenessOf(after);
    const hasHelped = looseness * LOOSENESS_GROWTH <= loosenessOf(before);
    this.#looseness = hasHelped ? Math.min(looseness, this.#looseness) : looseness;
  }

  /** True if a defragmentation is worthwhile for pages that are partly empty. Near the quota, less is worthwhile. */
  hasLoosePages(sample: SpaceSample, quotaBytes: number): boolean {
    const { inUseBytes, recordBytes } = sample;
    const looseness = loosenessOf(sample);
    const looseBytes = looseBytesOf(sample, recordBytes);
    const limitBytes = quotaBytes < 0 ? Infinity : quotaBytes;
    if (inUseBytes >= limitBytes * PAGES_PER_QUOTA_MAX * NEAR_QUOTA_SHARE) {
      return (
        looseness > Math.max(PAGES_PER_QUOTA_MAX, this.#looseness / (1 - NEAR_QUOTA_GAIN)) &&
        looseBytes >= inUseBytes * NEAR_QUOTA_GAIN
      );
    }
    const worthwhileBytes = Math.min(this.#freeBytesMin, limitBytes * UNUSED_SHARE_MIN);
    return (
      looseness > Math.max(PAGES_PER_QUOTA_MAX, this.#looseness) * LOOSENESS_GROWTH &&
      looseBytes >= Math.max(worthwhileBytes, inUseBytes * UNUSED_SHARE_MIN)
    );
  }

  /** Says why a defragmentation is worthwhile for the free pages now, if it is. */
  get reason(): string | undefined {
    const last = this.#last;
    if (last === undefined) return undefined;
    const unusedBytes = last.allocatedBytes - Math.max(...this.#periods.map((each) => each.inUseBytesMax));
    const isUnused = unusedBytes >= Math.max(this.#freeBytesMin, last.allocatedBytes * UNUSED_SHARE_MIN);
    if (isUnused && this.#compactions >= UNUSED_COMPACTIONS)
      return `a quarter of it had stayed free through ${UNUSED_COMPACTIONS} compactions`;
    const freeBytes = last.allocatedBytes - last.inUseBytes;
    const since = this.#mostlyFree;
    if (since === undefined || last.atMs - since.atMs < REFILL_WATCH_MS) return undefined;
    const isRefilled = this.#expectedBytes(since, last) >= freeBytes / 2;
    return freeBytes > this.#freeBytesMin && !isRefilled ? 'most of it was free' : undefined;
  }

  /** What the writes will add until the next compaction: at their current rate, or as they did in both of the last periods. */
  #expectedBytes(since: SpaceSample, last: SpaceSample): number {
    const [before, previous, current] = [-3, -2, -1].map((at) => this.#periods.at(at));
    const intervalMs =
      this.#compactions < 2 ? COMPACTION_INTERVAL_MS : current!.first.atMs - previous!.first.atMs;
    const from = since.atMs > current!.first.atMs ? since : current!.first;
    const rate = (last.inUseBytes - from.inUseBytes) / Math.max(1, last.atMs - from.atMs);
    const isRegular = before !== undefined && last.atMs - current!.first.atMs < 2 * intervalMs;
    const growthOf = ({ first, inUseBytesMax }: Period): number => inUseBytesMax - first.inUseBytes;
    return Math.max(rate * intervalMs, isRegular ? Math.min(growthOf(before), growthOf(previous!)) : 0);
  }
}
