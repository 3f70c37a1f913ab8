/**
 * The round trips to one peer, as etcd reports them: a moving average of the probes, recorded at long intervals. etcd's alert
 * takes the 99th percentile of so few samples that it would otherwise fire for every late probe.
 */
import { BucketHistogram, exponentialBounds } from '../../base/stdx/index.ts';

/** The weight of the latest probe. These three constants are etcd's. */
const PROBE_WEIGHT = 1 / 8;
const RECORD_INTERVAL_MS = 30_000;
const FAILING_RECORD_INTERVAL_MS = 5000;

/** The average starts from the fastest of this many probes, because the first ones meet handshakes and members that are starting. */
const FIRST_PROBES = 4;

export class RoundTrips {
  readonly seconds = new BucketHistogram(exponentialBounds(0.0001, 2, 16));
  #averageMs: number | undefined;
  #responses = 0;
  #dueAt: number | undefined;

  noteResponse(tookMs: number, now: number): void {
    this.#averageMs ??= tookMs;
    if (++this.#responses <= FIRST_PROBES) this.#averageMs = Math.min(this.#averageMs, tookMs);
    else this.#averageMs += PROBE_WEIGHT * (tookMs - this.#averageMs);
    this.#recordIfDue(now, RECORD_INTERVAL_MS);
  }

  /** A peer that does not respond keeps its last average, or 0 if it has never responded. */
  noteFailure(now: number): void {
    this.#dueAt ??= now + FAILING_RECORD_INTERVAL_MS;
    this.#recordIfDue(now, FAILING_RECORD_INTERVAL_MS);
  }

  /** The probes drive this, so that an idle member needs no further timer. */
  #recordIfDue(now: number, intervalMs: number): void {
    const dueAt = this.#dueAt ?? now;
    if (now < dueAt) return;
    this.seconds.observe((this.#averageMs ?? 0) / 1000);
    this.#dueAt = (now - dueAt < intervalMs ? dueAt : now) + intervalMs;
  }
}
