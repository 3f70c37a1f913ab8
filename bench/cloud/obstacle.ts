import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { fileSystemObstacle, machineObstacle } from '../../tests/faults/power/machine/obstacle.ts';
import type { Setting } from './runs.ts';

export const DELAY_SYNCS = fileURLToPath(import.meta.resolve('./delay-syncs.ts'));

export function seccompObstacle(): string | undefined {
  if (process.arch !== 'x64' && process.arch !== 'arm64') return 'they need x64 or arm64';
  const probe = [DELAY_SYNCS, '0', 'syncs', 'sleep', '0.1'];
  return spawnSync(process.execPath, probe, { stdio: 'ignore' }).status === 0
    ? undefined
    : "they need seccomp's notifications, as in Linux 5.19";
}

/** Why this machine cannot run the loads on such disks, if it cannot. */
export function cloudObstacle(disks: Setting['disks']): string | undefined {
  return machineObstacle() ?? (disks === 'volume' ? fileSystemObstacle('ext4') : seccompObstacle());
}
