// The runner's durations leave out loading, simulations and child processes, so each batch prints its own CPU time.
import { readFileSync } from 'node:fs';

const TICKS_PER_SECOND = 100;

/** Only Linux has the time of the children that have ended: `cutime` and `cstime` in proc(5). */
function childSeconds(): number {
  if (process.platform !== 'linux') return 0;
  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ').at(-1)!.split(' ');
  return (Number(fields[13]) + Number(fields[14])) / TICKS_PER_SECOND;
}

export function printCpuTimeAtExit(names: readonly string[]): void {
  process.on('exit', () => {
    const { user, system } = process.cpuUsage();
    const files = names.length > 4 ? `${names.length} files from ${names[0]}` : names.join(', ');
    console.error(`${((user + system) / 1e6 + childSeconds()).toFixed(1)} s of CPU time: ${files}`);
  });
}
