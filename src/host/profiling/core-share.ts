/** The CPU limit of this process. */
import { type ControlGroup, controlGroups, readSystemFile } from '../node/runtime/control-groups.ts';

function quotaOf({ version, read }: ControlGroup): string {
  return version === 2 ? read('cpu.max') : `${read('cpu.cfs_quota_us')} ${read('cpu.cfs_period_us')}`;
}

/** Returns the share of one core that the process may use: the smallest quota of its group and of those above it, and at most 1. */
export function coreShare(read = readSystemFile): number {
  let share = 1;
  for (const group of controlGroups('cpu', read)) {
    const [quota, period] = quotaOf(group).split(' ').map(Number);
    if (quota! > 0 && period! > 0) share = Math.min(share, quota! / period!);
  }
  return share;
}
