/** The CPU limit of this process, from Linux's control groups of either version. */
import { readFileSync } from 'node:fs';
import { posix } from 'node:path';

const ROOT = '/sys/fs/cgroup';

/** Returns '' if the system has no such file. */
function readText(path: string): string {
  try {
    return readFileSync(path, 'utf8').trim();
  } catch {
    return '';
  }
}

/** Returns the share of one core that the process may use: the smallest quota of its group and of those above it, and at most 1. */
export function coreShare(read = readText): number {
  const groups = read('/proc/self/cgroup')
    .split('\n')
    .map((line) => line.split(':'));
  const oldPath = groups.find(([, controllers]) => controllers?.split(',').includes('cpu'))?.[2];
  const quotaOf = (group: string): string =>
    oldPath === undefined
      ? read(posix.join(ROOT, group, 'cpu.max'))
      : ['quota', 'period']
          .map((name) => read(posix.join(ROOT, 'cpu', group, `cpu.cfs_${name}_us`)))
          .join(' ');
  let share = 1;
  for (let group = oldPath ?? groups.find(([id]) => id === '0')?.[2] ?? '/'; ; group = posix.dirname(group)) {
    const [quota, period] = quotaOf(group).split(' ').map(Number);
    if (quota! > 0 && period! > 0) share = Math.min(share, quota! / period!);
    if (posix.dirname(group) === group) return share;
  }
}
