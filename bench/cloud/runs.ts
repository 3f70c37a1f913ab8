/** What one run is asked to do, and what comes of it. */
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Figures } from '../paired-loads.ts';
import type { Program } from '../steady/programs.ts';

export const DISK_MODELS = ['volume', 'equal-syncs'] as const;

/** Only runs with the same setting are compared. */
export interface Setting {
  readonly load: string;
  readonly disks: (typeof DISK_MODELS)[number];
  readonly flushMs: number;
  readonly roundTripMs: number;
  readonly seconds: number;
  /** What is written before the events that work on the whole store. */
  readonly megabytes: number;
}

export interface Plan {
  readonly setting: Setting;
  readonly contender: Program;
  /** The program of the etcd members in a mixed cluster. */
  readonly etcdPath: string | undefined;
}

/** A failed request counts with the time until its error. */
export interface Latency {
  readonly p50: number;
  readonly p99: number;
  readonly max: number;
  readonly failed: number;
}

export interface Outcome {
  /** In milliseconds, under names such as `put, leader`. */
  readonly latencies: Readonly<Record<string, Latency>>;
  readonly figures: Figures;
  /** Why the first failed request failed. */
  readonly firstError?: string | undefined;
  /** Why the run or its event did not reach its end. */
  readonly fatal?: string | undefined;
}

export interface Run extends Outcome {
  readonly setting: Setting;
  readonly contender: string;
  readonly build: string;
  readonly machine: string;
  readonly stolenPercent: number;
}

export const REPORT_FILE = 'cloud-report.md';
const FILE = 'cloud-runs.jsonl';

export function hasFailed({ fatal, firstError }: Outcome): boolean {
  return fatal !== undefined || firstError !== undefined;
}

export function saveRun(folder: string, run: Run): void {
  appendFileSync(join(folder, FILE), `${JSON.stringify(run)}\n`);
}

export function readRuns(folder: string): Run[] {
  const file = join(folder, FILE);
  if (!existsSync(file)) throw new Error(`${folder} has no runs of --cloud`);
  return readFileSync(file, 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
}
