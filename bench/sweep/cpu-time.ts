/** Exact CPU times. /proc counts threads and children that have ended only in steps of 10 ms, which is too coarse here. */
import { readFileSync } from 'node:fs';
import koffi from 'koffi';

const libc = koffi.load('libc.so.6');
const clockOf = libc.func('int clock_getcpuclockid(int pid, void *clock)');
const readClock = libc.func('int clock_gettime(int clock, void *time)');
const readUsage = libc.func('int getrusage(int who, void *usage)');
const RUSAGE_CHILDREN = -1;
const TICK_MS = 10;

/** Of all threads of a process, and of the children that it has waited for. */
export function processCpuMs(pid: number): number {
  const [clock, time] = [new Int32Array(1), new BigInt64Array(2)];
  if (clockOf(pid, clock) !== 0 || readClock(clock[0], time) !== 0)
    throw new Error(`process ${pid} has ended`);
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
  const [user, system] = stat.slice(stat.lastIndexOf(')')).split(' ').slice(14, 16).map(Number);
  return Number(time[0]) * 1000 + Number(time[1]) / 1e6 + (user + system) * TICK_MS;
}

/** Of the children of this process that have ended. */
export function childrenCpuMs(): number {
  const usage = new BigInt64Array(18);
  readUsage(RUSAGE_CHILDREN, usage);
  const [userSeconds, userMicros, systemSeconds, systemMicros] = usage;
  return Number(userSeconds + systemSeconds) * 1000 + Number(userMicros + systemMicros) / 1000;
}
