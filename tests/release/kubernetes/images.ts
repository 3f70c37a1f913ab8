/** Loads the release's images into containerd, and makes the others from local programs, since nothing can be pulled. */
import { readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { addLibraries, VARIANTS } from '../../../scripts/release/image.ts';
import { layerOf, writeImage } from '../../../scripts/release/oci.ts';
import { foldersOfLibraries, librariesOf } from '../../../scripts/release/runtime.ts';
import { copyFile } from '../../../scripts/release/tools.ts';
import { findInPath } from '../../support/harness/index.ts';
import { run } from './commands.ts';
import type { Setup } from './sandbox.ts';

export const [QUOIN_IMAGE, STAND_IN_IMAGE] = VARIANTS.map(
  ({ repository, tag }) => `localhost/${repository}:${tag}`,
);
export const PAUSE_IMAGE = 'localhost/pause:1';
export const REAL_ETCD_TAG = '3.5.0-real';
export const REAL_ETCD_IMAGE = `localhost/etcd:${REAL_ETCD_TAG}`;

export const ctr = (...words: string[]): Promise<string> =>
  run('ctr', ['--namespace', 'k8s.io', 'images', ...words]);

function imageOf(
  folder: string,
  name: string,
  programs: Readonly<Record<string, string>>,
  command: readonly string[],
): string {
  const architecture = process.arch === 'arm64' ? 'arm64' : 'amd64';
  const root = join(folder, `image-${command[0]}`);
  for (const [each, path] of Object.entries(programs))
    copyFile(path, join(root, 'usr/local/bin', each), 0o755);
  addLibraries(root, librariesOf(Object.values(programs), foldersOfLibraries(architecture, '/usr')).found);
  const config = { User: '0', Env: ['PATH=/usr/local/bin'], Cmd: command };
  writeImage(`${root}.oci.tar`, name, [{ architecture, layers: [layerOf(root)], config }], folder);
  return `${root}.oci.tar`;
}

export async function loadImages({ folder, release, etcd }: Setup): Promise<void> {
  const busybox = findInPath('busybox')!;
  const files = [
    imageOf(folder, PAUSE_IMAGE, { busybox }, ['busybox', 'sleep', '1000000']),
    imageOf(folder, REAL_ETCD_IMAGE, { etcd, etcdctl: join(dirname(etcd), 'etcdctl'), busybox }, ['etcd']),
    ...readdirSync(release)
      .filter((name) => name.endsWith('.oci.tar'))
      .map((name) => join(release, name)),
  ];
  for (const file of files) await ctr('import', file);
}
