/**
 * Latency and throughput second by second, for `--sample`: a CSV in the form of etcd's benchmark, with latencies as
 * Go prints durations. Seconds in which nothing was answered have a row of zeros.
 */
import { goDuration } from '../../base/platform/index.ts';

interface Second {
  count: number;
  minMs: number;
  maxMs: number;
  sumMs: number;
}

export class SecondSamples {
  readonly #seconds = new Map<number, Second>();
  /** The difference between the run's clock and Unix time. */
  readonly #offsetMs: number;

  constructor(nowMs: number, unixMs: number) {
    this.#offsetMs = unixMs - nowMs;
  }

  record(nowMs: number, latencyMs: number): void {
    const second = Math.floor((nowMs + this.#offsetMs) / 1000);
    const sample = this.#seconds.get(second);
    if (sample === undefined) {
      this.#seconds.set(second, { count: 1, minMs: latencyMs, maxMs: latencyMs, sumMs: latencyMs });
      return;
    }
    sample.count++;
    sample.sumMs += latencyMs;
    if (latencyMs < sample.minMs) sample.minMs = latencyMs;
    if (latencyMs > sample.maxMs) sample.maxMs = latencyMs;
  }

  format(): string {
    let out = '\nSample in one second (unix latency throughput):\n';
    out += 'UNIX-SECOND,MIN-LATENCY-MS,AVG-LATENCY-MS,MAX-LATENCY-MS,AVG-THROUGHPUT\n';
    const seconds = [...this.#seconds.keys()];
    if (seconds.length === 0) return out;
    const last = seconds.reduce((a, b) => Math.max(a, b));
    for (let second = seconds.reduce((a, b) => Math.min(a, b)); second <= last; second++) {
      const { count, minMs, maxMs, sumMs } = this.#seconds.get(second) ?? NOTHING;
      const averageMs = count === 0 ? 0 : sumMs / count;
      out += `${second},${goDuration(minMs)},${goDuration(averageMs)},${goDuration(maxMs)},${count}\n`;
    }
    return out;
  }
}

const NOTHING: Second = { count: 0, minMs: 0, maxMs: 0, sumMs: 0 };
