/** When the console first saw each revision. That gives times to changes on etcd, and on a member that has restarted. */
import { partitionPoint } from '../../base/stdx/index.ts';
import { OBSERVATION_IDLE_MS } from './limits.ts';

/** At this many rows the older half is dropped. Without a page open, half of them last a day. */
const ROWS_MAX = 36_000;
const ROW_MS_MIN = 1000;
/** After a longer pause between two observations, the revisions in between have no time. */
const GAP_MS_MAX = 3 * OBSERVATION_IDLE_MS;

export class RevisionClock {
  /** Every revision without a time is older than this. 0 before the first observation. */
  knownSinceMs = 0;
  /** The time is 0 if it is unknown. */
  #rows: { readonly revision: number; readonly atMs: number }[] = [];
  #notedAtMs = 0;

  /** The revision is 0 while no member responds. */
  note(revision: number, nowMs: number): void {
    if (revision === 0 || Math.abs(nowMs - this.#notedAtMs) < ROW_MS_MIN) return;
    const isAfterGap = nowMs - this.#notedAtMs > GAP_MS_MAX;
    this.#notedAtMs = nowMs;
    const newest = this.#rows.at(-1)?.revision ?? 0;
    // A cluster that returns with a lower revision was restored.
    if (isAfterGap && revision < newest) this.#rows = [];
    else if (revision <= newest) return;
    this.#rows.push({ revision, atMs: isAfterGap ? 0 : nowMs });
    if (isAfterGap) this.knownSinceMs = nowMs;
    if (this.#rows.length < ROWS_MAX) return;
    const { revision: dropped, atMs } = this.#rows.splice(0, ROWS_MAX / 2).at(-1)!;
    this.#rows.unshift({ revision: dropped, atMs: 0 });
    this.knownSinceMs = Math.max(this.knownSinceMs, atMs);
  }

  /** Returns 0 if the time is unknown, and `nowMs` for a revision that is newer than the last observation. */
  timeOf(revision: number, nowMs: number): number {
    const rows = this.#rows;
    const low = partitionPoint(rows, (row) => row.revision < revision);
    return rows[low]?.atMs ?? (nowMs - this.#notedAtMs > GAP_MS_MAX ? 0 : nowMs);
  }
}
