/** The two models of a slow disk. They need a mount namespace and a PID namespace, whose end removes all that they set up. */
import { execFile } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { startFuseServer } from '../../tests/faults/power/machine/fuse.ts';
import { attachLoop, mount } from '../../tests/faults/power/machine/kernel.ts';
import type { Program } from '../../tests/support/harness/index.ts';
import { DELAY_SYNCS } from './obstacle.ts';
import type { Setting } from './runs.ts';

/** Nothing is left for the kernel to initialize during the run. The journal is zeros already. */
const MKFS_FLAGS = '-qF -b 4096 -m 0 -N 2048 -J size=32 -E nodiscard,lazy_itable_init=0,lazy_journal_init=1';

/** Puts `folder` into memory, and returns a folder below it for each member. */
export async function makeDisks(
  folder: string,
  count: number,
  { disks, flushMs }: Setting,
): Promise<string[]> {
  const paths = Array.from({ length: count }, (_, i) => join(folder, `disk${i}`));
  const server = join(import.meta.dirname, 'serve-volume.ts');
  const volumes = disks === 'volume' ? paths : [];
  const servers = await Promise.all(volumes.map((_, i) => startFuseServer(server, `${flushMs}`, `${i + 1}`)));
  mount('cloud', folder, 'tmpfs');
  for (const path of paths) mkdirSync(path);
  await Promise.all(
    volumes.map(async (path, i) => {
      await servers[i]!(`${path}.fuse`);
      const image = join(`${path}.fuse`, '0');
      await promisify(execFile)('mkfs.ext4', [...MKFS_FLAGS.split(' '), image]);
      mount(attachLoop(image).path, path, 'ext4');
    }),
  );
  return paths;
}

/** The words before a member's program. */
export function launcherOf(program: Program, { disks, flushMs }: Setting): string[] {
  if (disks === 'volume') return [];
  // etcd opens no file with O_DSYNC, so it is spared the inspection of each write.
  const calls = program === 'etcd' ? 'syncs' : 'syncs-and-writes';
  return [process.execPath, DELAY_SYNCS, `${flushMs}`, calls];
}
