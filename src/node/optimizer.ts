/**
 * Keeps V8's optimizing compiler off until it pays. Compiling the paths of the common requests takes about a second of
 * CPU time and 20 MiB, and saves a lightly loaded member a third of a millisecond per request
 * (docs/decisions/0012-the-quiet-path.md).
 */
import { PerformanceObserver } from 'node:perf_hooks';
import { setFlagsFromString } from 'node:v8';
import { nodeOptions } from './node-options.js';

/** The load is measured over at least this time, after a garbage collection or else at the longer interval. */
const MEASURED_MS_MIN = 500;
const CHECK_MS = 2000;
const BUSY_CORES = 0.7;
/** After this much CPU time, optimized code would have saved several times its cost. */
const PATIENCE_CPU_MS = 10_000;

/** Decides from the process's cumulative CPU time when the optimizer should start. */
export class OptimizerNeed {
  readonly #firstCpuMs: number;
  #cpuMs: number;
  #atMs: number;

  constructor(cpuMs: number, atMs: number) {
    this.#firstCpuMs = cpuMs;
    this.#cpuMs = cpuMs;
    this.#atMs = atMs;
  }

  isDue(cpuMs: number, atMs: number): boolean {
    if (atMs - this.#atMs < MEASURED_MS_MIN) return false;
    const cores = (cpuMs - this.#cpuMs) / (atMs - this.#atMs);
    this.#cpuMs = cpuMs;
    this.#atMs = atMs;
    return cores >= BUSY_CORES || cpuMs - this.#firstCpuMs >= PATIENCE_CPU_MS;
  }
}

function cpuMsSoFar(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

/** Call this after the start, which needs optimized code to load a large store. Options given to Node.js are left alone. */
export function postponeOptimizer(): void {
  if (/--(no-?)?(opt|turbofan|jitless)\b/.test(nodeOptions())) return;
  const need = new OptimizerNeed(cpuMsSoFar(), performance.now());
  const check = (): void => {
    if (!need.isDue(cpuMsSoFar(), performance.now())) return;
    setFlagsFromString('--turbofan');
    collections.disconnect();
    clearInterval(timer);
  };
  const collections = new PerformanceObserver(check);
  collections.observe({ entryTypes: ['gc'] });
  const timer = setInterval(check, CHECK_MS).unref();
  setFlagsFromString('--no-turbofan');
}
