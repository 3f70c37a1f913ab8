/**
 * Says about when this member applied a revision. Revisions carry no time, so the member samples its revision once a
 * second. The table is local and in memory.
 */
import { partitionPoint } from '../../../base/stdx/index.js';
import { REVISION_TIME_PRECISION, REVISION_TIMES_MAX } from './limits.js';

interface Row {
  readonly revision: number;
  readonly wallTimeMs: number;
}

export class RevisionTimes {
  #rows: Row[] = [];

  /** The time of the first sample, or 0. */
  get sinceMs(): number {
    return Math.round(this.#rows[0]?.wallTimeMs ?? 0);
  }

  /** Records the current revision. The first call marks the revisions whose times are unknown. */
  note(revision: number, wallTimeMs: number): void {
    if (revision <= (this.#rows.at(-1)?.revision ?? -1)) return;
    this.#rows.push({ revision, wallTimeMs });
    if (this.#rows.length >= REVISION_TIMES_MAX) this.#thin(wallTimeMs);
  }

  /** Returns the time of the first sample that includes the revision, `nowMs` if none does yet, or 0 if it is unknown. */
  timeOf(revision: number, nowMs: number): number {
    const rows = this.#rows;
    const low = partitionPoint(rows, (row) => row.revision < revision);
    return low === 0 ? 0 : Math.round(rows[low]?.wallTimeMs ?? nowMs);
  }

  /** Drops a row if the next one is so close to the row kept before it that its time will do. */
  #thin(nowMs: number): void {
    const [first, ...rest] = this.#rows as [Row, ...Row[]];
    const kept = [first];
    for (const [at, row] of rest.entries()) {
      const next = rest[at + 1];
      const gapMs = (next?.wallTimeMs ?? Number.POSITIVE_INFINITY) - kept.at(-1)!.wallTimeMs;
      if (gapMs > (nowMs - row.wallTimeMs) / REVISION_TIME_PRECISION) kept.push(row);
    }
    // A clock that jumps about could defeat the rule above.
    this.#rows = kept.length < REVISION_TIMES_MAX * 0.9 ? kept : kept.filter((_, at) => at % 2 === 0);
  }
}
