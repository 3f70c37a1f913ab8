/** The raw samples of a run, and their files. */
import { readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Load } from './loads.ts';

export type RequestKind = 'write' | 'read' | 'list';
export type Latencies = Record<RequestKind, number[]>;

/** One second of a run. */
export interface Tick {
  /** Its real length, which differs if the timer was late. */
  readonly seconds: number;
  /** Of all members. */
  readonly cpuSeconds: number;
  /** Of the time of all cores. */
  readonly stolenPercent: number;
  /** The peak of each member. */
  readonly anonymousBytes: readonly number[];
  /** Of the requests that succeeded in it. */
  readonly latenciesMs: Latencies;
}

export interface DatabaseSample {
  /** When it was due. */
  readonly atSeconds: number;
  readonly fileBytes: number;
  readonly inUseBytes: number;
  /** Of all values that have been written so far. */
  readonly writtenBytes: number;
}

export interface Failures {
  requests: number;
  watches: number;
  firstError?: string;
  /** Why the run has no valid figures. */
  fatal?: string;
}

export interface Samples {
  readonly ticks: readonly Tick[];
  readonly database: readonly DatabaseSample[];
  /** Of the requests that were under way at the end. Without them, a final stall would not show. */
  readonly lateMs: Latencies;
  readonly failures: Failures;
  /** Of one member's backend, over the whole run. */
  readonly commitP99Ms?: number;
}

export interface Run extends Samples {
  readonly load: Load;
  readonly contender: string;
  readonly build: string;
  readonly machine: string;
  /** When its round began. The runs of one round are compared with each other. */
  readonly round: string;
  /** Whether the round's contenders ran at the same time. */
  readonly isTogether: boolean;
}

const SUFFIX = '.run.json';

export function saveRun(folder: string, run: Run): void {
  const path = join(folder, `${run.round.replaceAll(':', '')}-${run.load.name}-${run.contender}${SUFFIX}`);
  writeFileSync(`${path}.part`, JSON.stringify(run));
  renameSync(`${path}.part`, path);
}

/** Oldest first. */
export function readRuns(folder: string): Run[] {
  const names = readdirSync(folder).filter((name) => name.endsWith(SUFFIX));
  if (names.length === 0) throw new Error(`${folder} has no saved runs`);
  return names.sort().map((name) => {
    try {
      return JSON.parse(readFileSync(join(folder, name), 'utf8')) as Run;
    } catch (error) {
      throw new Error(`${join(folder, name)}: ${(error as Error).message}`);
    }
  });
}
