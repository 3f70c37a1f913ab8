import { spawnSync } from 'node:child_process';
import { closeSync, existsSync, openSync, readFileSync } from 'node:fs';
import { findInPath } from '../../../support/harness/programs.ts';

/** Arguments of `setpriv` for a command whose mounts, ports and processes end with it or with its parent, even after SIGKILL. */
export const ISOLATED = '--pdeathsig KILL unshare --mount --net --pid --kill-child --mount-proc'.split(' ');

/** Why this machine cannot have disks over FUSE in namespaces, if it cannot. */
export function machineObstacle(): string | undefined {
  if (process.platform !== 'linux') return 'they need Linux';
  if (process.getuid?.() !== 0) return 'they need root';
  for (const [path, name] of Object.entries({ '/dev/fuse': 'FUSE', '/dev/loop-control': 'loop devices' })) {
    try {
      closeSync(openSync(path, 'r+'));
    } catch (error) {
      return `they need ${name} (${(error as Error).message})`;
    }
  }
  const missing = ['setpriv', 'unshare', 'losetup', 'ip'].find(
    (program) => findInPath(program) === undefined,
  );
  if (missing !== undefined) return `they need the program ${missing}`;
  // A container may have the control device, but no others.
  const free = spawnSync('losetup', ['--find'], { encoding: 'utf8' }).stdout.trim();
  if (!existsSync(free)) return 'there is no free loop device';
  return spawnSync('setpriv', [...ISOLATED, 'true']).status === 0
    ? undefined
    : 'this machine does not allow namespaces';
}

export function fileSystemObstacle(type: string): string | undefined {
  if (findInPath(`mkfs.${type}`) === undefined) return `there is no mkfs.${type}`;
  const isLoaded = readFileSync('/proc/filesystems', 'utf8').includes(`\t${type}\n`);
  // The first mount loads a module.
  return isLoaded || spawnSync('modinfo', [type]).status === 0 ? undefined : `the kernel has no ${type}`;
}
