/** Many writes at once, at a given pace, and how long each took. */
import { setTimeout as sleep } from 'node:timers/promises';
import { isEtcdError } from './failures.ts';

export interface LoadOptions {
  /** Maximum number of concurrent writes. */
  readonly concurrency: number;
  readonly total: number;
  /** Writes per second; `Infinity` for no limit. */
  readonly rate: number;
  readonly write: (index: number) => Promise<unknown>;
  /** Ends the load early, once the writes in flight complete. */
  readonly signal: AbortSignal;
  /** Called a few times a second with the fraction done, from 0 to 1. */
  readonly onProgress: (part: number) => void;
}

export interface LoadResult {
  readonly seconds: number;
  /** The latency of each successful write, in seconds. */
  readonly latencies: readonly number[];
  /** How often each failure came. */
  readonly failures: ReadonlyMap<string, number>;
}

const PROGRESS_MS = 250;

export async function runLoad(options: LoadOptions): Promise<LoadResult> {
  const { concurrency, total, rate, write, signal, onProgress } = options;
  const latencies: number[] = [];
  const failures = new Map<string, number>();
  const start = performance.now();
  let next = 0;
  const timer = setInterval(() => onProgress(next / total), PROGRESS_MS);
  const work = async (): Promise<void> => {
    while (next < total && !signal.aborted) {
      const index = next++;
      const earlyMs = start + (index / rate) * 1000 - performance.now();
      if (earlyMs > 1) await sleep(earlyMs);
      const begin = performance.now();
      try {
        await write(index);
        latencies.push((performance.now() - begin) / 1000);
      } catch (error) {
        if (!isEtcdError(error)) throw error;
        failures.set(error.message, (failures.get(error.message) ?? 0) + 1);
      }
    }
  };
  try {
    await Promise.all(Array.from({ length: concurrency }, work));
  } finally {
    clearInterval(timer);
  }
  return { seconds: (performance.now() - start) / 1000, latencies, failures };
}

export function standardDeviation(values: readonly number[]): number {
  const mean = values.reduce((sum, value) => sum + value, 0) / values.length;
  return Math.sqrt(values.reduce((sum, value) => sum + (value - mean) ** 2, 0) / values.length);
}
