import { BucketHistogram } from '../../base/stdx/index.ts';

const RECENT_COUNT = 5;

/** The durations of a disk operation. The histogram alone would hide a disk that has become slow after a long run. */
export class DiskTimes extends BucketHistogram {
  readonly #recent = new Float64Array(RECENT_COUNT);
  #next = 0;

  override observe(seconds: number, times = 1): void {
    super.observe(seconds, times);
    this.#recent[this.#next] = seconds;
    this.#next = (this.#next + 1) % RECENT_COUNT;
  }

  /** The median of the last five durations, or 0 before the third. */
  get recentSeconds(): number {
    return this.#recent.toSorted()[RECENT_COUNT >> 1]!;
  }
}
