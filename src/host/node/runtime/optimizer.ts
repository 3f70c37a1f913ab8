/**
 * Keeps V8's optimizing compiler off until it pays. Compiling the paths of the common requests takes about a second of
 * CPU time and 20 MiB, and saves a lightly loaded member a third of a millisecond per request
 * (docs/decisions/0012-the-quiet-path.md).
 */
import { PerformanceObserver } from 'node:perf_hooks';
import { setFlagsFromString } from 'node:v8';
import { nodeOptions } from './node-options.ts';

/** The load is measured over at least this time, after a garbage collection or else at the longer interval. */
const MEASURED_MS_MIN = 500;
const CHECK_MS = 2000;
const BUSY_CORES = 0.7;
/** A member that shares its cores, or has a CPU limit, can be saturated with less. */
const BUSY_OPERATIONS_PER_MS = 2;
/** After this much CPU time, optimized code would have saved several times its cost. */
const DELAY_CPU_MS = 10_000;
const OPTIMIZED_BYTES_MIN = 64 * 2 ** 20;
const SKIPPED_MS = 2000;

let skipping: NodeJS.Timeout | undefined;

/** The totals of the process at one time. */
export interface Usage {
  readonly atMs: number;
  readonly cpuMs: number;
  readonly operations: number;
}

/** Decides when the optimizer should start. */
export class OptimizerNeed {
  readonly #first: Usage;
  #last: Usage;

  constructor(first: Usage) {
    this.#first = first;
    this.#last = first;
  }

  isDue(now: Usage): boolean {
    const last = this.#last;
    const ms = now.atMs - last.atMs;
    if (ms < MEASURED_MS_MIN) return false;
    this.#last = now;
    return (
      now.cpuMs - last.cpuMs >= BUSY_CORES * ms ||
      now.operations - last.operations >= BUSY_OPERATIONS_PER_MS * ms ||
      now.cpuMs - this.#first.cpuMs >= DELAY_CPU_MS
    );
  }
}

/** Call this after the start, which needs optimized code to load a large store. Options given to Node.js are left alone. */
export function postponeOptimizer(countOperations: () => number): void {
  if (isChosen()) return;
  clearTimeout(skipping);
  const usage = (): Usage => {
    const { user, system } = process.cpuUsage();
    return { atMs: performance.now(), cpuMs: (user + system) / 1000, operations: countOperations() };
  };
  const need = new OptimizerNeed(usage());
  const check = (): void => {
    if (!need.isDue(usage())) return;
    turnOn();
    collections.disconnect();
    clearInterval(timer);
  };
  const collections = new PerformanceObserver(check);
  collections.observe({ entryTypes: ['gc'] });
  const timer = setInterval(check, CHECK_MS).unref();
  turnOff();
}

/** Call this before a store of that size is read whole. A small one is read before the optimized code has paid for itself. */
export function skipOptimizerFor(storeBytes: number): void {
  if (storeBytes >= OPTIMIZED_BYTES_MIN || isChosen()) return;
  turnOff();
  // Longer work may follow, such as a snapshot that arrives before the member serves.
  skipping = setTimeout(turnOn, SKIPPED_MS).unref();
}

const turnOn = (): void => setFlagsFromString('--turbofan');

const isChosen = (): boolean => /--(no-?)?(opt|turbofan|jitless)\b/.test(nodeOptions());

function turnOff(): void {
  // Without this, what V8's middle tier compiles meanwhile would never count its calls, and so never be optimized.
  setFlagsFromString('--force-emit-interrupt-budget-checks');
  setFlagsFromString('--no-turbofan');
}
