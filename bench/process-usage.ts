/** Resources of processes and of the machine, from Linux's /proc (proc(5)). */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism, cpus, totalmem } from 'node:os';

/** USER_HZ: what Linux counts ticks in towards programs, on every architecture that Node.js runs on. */
const TICKS_PER_SECOND = 100;

/** Processor time that all threads of the processes, ended ones too, have used so far; steps of one clock tick. */
export function cpuSeconds(pids: readonly number[]): number {
  let ticks = 0;
  for (const pid of pids) ticks += parseCpuTicks(readFileSync(`/proc/${pid}/stat`, 'utf8'));
  return ticks / TICKS_PER_SECOND;
}

/** The CPU time of the live threads of the processes. It is exact, unlike {@link cpuSeconds}. */
export function runningMs(pids: readonly number[]): number {
  const paths = pids.flatMap((pid) =>
    readdirSync(`/proc/${pid}/task`).map((id) => `/proc/${pid}/task/${id}/schedstat`),
  );
  return paths.reduce((sum, path) => sum + Number.parseInt(readFileSync(path, 'utf8'), 10) / 1e6, 0);
}

/** utime + stime of a `stat` line. The second field is a name in parentheses and may hold anything. */
export function parseCpuTicks(stat: string): number {
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return Number(fields[11]) + Number(fields[12]);
}

export function describeMachine(): string {
  return `${availableParallelism()} cores (${cpus()[0]?.model}), ${Math.round(totalmem() / 2 ** 30)} GiB`;
}

/** Of all cores since the boot. */
export interface MachineTicks {
  readonly total: number;
  /** A core had work, but the hypervisor ran something else. */
  readonly stolen: number;
}

export function machineTicks(stat = readFileSync('/proc/stat', 'utf8')): MachineTicks {
  // The later fields, for guests, are already counted in the first two.
  const ticks = stat.split(/\s+/, 9).slice(1).map(Number);
  return { total: ticks.reduce((a, b) => a + b), stolen: ticks[7]! };
}

export function stolenPercent(before: MachineTicks, after: MachineTicks): number {
  return (100 * (after.stolen - before.stolen)) / Math.max(1, after.total - before.total);
}

export interface Memory {
  /** All resident pages, mapped files included. */
  readonly residentBytes: number;
  /** Those that belong to no file: heaps, buffers, stacks. */
  readonly anonymousBytes: number;
}

export function memoryOf(pids: readonly number[]): Memory {
  let residentBytes = 0;
  let anonymousBytes = 0;
  for (const pid of pids) {
    const status = readFileSync(`/proc/${pid}/status`, 'utf8');
    residentBytes += kibibytes(status, 'VmRSS');
    anonymousBytes += kibibytes(status, 'RssAnon');
  }
  return { residentBytes, anonymousBytes };
}

/** Returns the largest resident size since the last call, or since the start. */
export function peakBytesSinceLastCall(pids: readonly number[]): number {
  let bytes = 0;
  for (const pid of pids) {
    bytes += kibibytes(readFileSync(`/proc/${pid}/status`, 'utf8'), 'VmHWM');
    writeFileSync(`/proc/${pid}/clear_refs`, '5');
  }
  return bytes;
}

function kibibytes(status: string, field: string): number {
  const match = new RegExp(`^${field}:\\s+(\\d+) kB$`, 'm').exec(status);
  return match === null ? 0 : Number(match[1]) * 1024;
}
