/**
 * Says about when this member applied a revision. Revisions carry no time, so the member samples its revision once a
 * second. The table is local, in memory, and of a fixed size.
 */
import { partitionPoint } from '../../../base/stdx/index.ts';
import { REVISION_TIME_PRECISION, REVISION_TIMES_MAX } from './limits.ts';

export class RevisionTimes {
  readonly #revisions = new Float64Array(REVISION_TIMES_MAX);
  readonly #wallTimesMs = new Float64Array(REVISION_TIMES_MAX);
  #rows = 0;

  /** The time of the first sample, or 0. */
  get sinceMs(): number {
    return Math.round(this.#wallTimesMs[0]!);
  }

  /** Records the current revision. The first call marks the revisions whose times are unknown. */
  note(revision: number, wallTimeMs: number): void {
    if (this.#rows > 0 && revision <= this.#revisions[this.#rows - 1]!) return;
    this.#append(revision, wallTimeMs);
    if (this.#rows === REVISION_TIMES_MAX) this.#thin(wallTimeMs);
  }

  /** Returns the time of the first sample that includes the revision, `nowMs` if none does yet, or 0 if it is unknown. */
  timeOf(revision: number, nowMs: number): number {
    const row = partitionPoint(this.#revisions.subarray(0, this.#rows), (sampled) => sampled < revision);
    return row === 0 ? 0 : Math.round(row < this.#rows ? this.#wallTimesMs[row]! : nowMs);
  }

  #append(revision: number, wallTimeMs: number): void {
    this.#revisions[this.#rows] = revision;
    this.#wallTimesMs[this.#rows++] = wallTimeMs;
  }

  /** Drops a row if the next one is so close to the row kept before it that its time will do. */
  #thin(nowMs: number): void {
    const timesMs = this.#wallTimesMs;
    this.#keep((row) => {
      const gapMs = (timesMs[row + 1] ?? Number.POSITIVE_INFINITY) - timesMs[this.#rows - 1]!;
      return gapMs > (nowMs - timesMs[row]!) / REVISION_TIME_PRECISION;
    });
    // A clock that jumps about could defeat the rule above.
    if (this.#rows >= REVISION_TIMES_MAX * 0.9) this.#keep((row) => row % 2 === 0);
  }

  /** Filters the rows after the first in place. Meanwhile `#rows` counts those kept so far. */
  #keep(isKept: (row: number) => boolean): void {
    const end = this.#rows;
    this.#rows = 1;
    for (let row = 1; row < end; row++)
      if (isKept(row)) this.#append(this.#revisions[row]!, this.#wallTimesMs[row]!);
  }
}
