/** The files of `npm run release`, which the gate builds into the folder `QUOIN_RELEASE`. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { RunConfig } from '../../../scripts/release/oci.ts';
import { sha256 } from '../../../scripts/release/tools.ts';
import { QUOIN_VERSION } from '../../../src/rpc/wire/version.ts';
import { findInPath, skipUnless, tempDir } from '../../support/harness/index.ts';

const RELEASE = process.env['QUOIN_RELEASE'];

export const releaseFile = (name: string): string => join(RELEASE!, name);

/** The architectures for which the release has images. */
export const ARCHITECTURES = ['amd64', 'arm64'].filter(
  (name) => RELEASE !== undefined && existsSync(releaseFile(`quoin-${QUOIN_VERSION}-image-${name}.cdx.json`)),
);

export function skipWithout(...programs: string[]): string | false {
  const missing = programs.filter((name) => findInPath(name) === undefined);
  return skipUnless(missing.length === 0, `${missing.join(', ')} is not installed`);
}

export function skipWithoutRelease(...programs: string[]): string | false {
  return (
    skipUnless(RELEASE !== undefined, 'QUOIN_RELEASE is not set: run ".ci/run deploy"') ||
    skipWithout(...programs)
  );
}

interface Descriptor {
  readonly digest: string;
  readonly size: number;
  readonly platform?: { readonly architecture: string };
}

export interface Image {
  readonly name: string;
  readonly config: RunConfig;
  readonly compressedBytes: number;
  /** Returns a new folder with the file system. */
  unpack(): string;
}

/** Reads an OCI archive, and checks each digest on the way. */
export function readImage(file: string, architecture: string): Image {
  const layout = tempDir('layout');
  execFileSync('tar', ['-xf', releaseFile(file), '-C', layout]);
  const blob = ({ digest, size }: Descriptor): Buffer => {
    const content = readFileSync(join(layout, 'blobs', digest.replace(':', '/')));
    assert.deepEqual([`sha256:${sha256(content)}`, content.length], [digest, size]);
    return content;
  };
  const json = (descriptor: Descriptor) => JSON.parse(blob(descriptor).toString());
  const [index] = JSON.parse(readFileSync(join(layout, 'index.json'), 'utf8')).manifests;
  const platforms: Descriptor[] = json(index).manifests;
  const manifest = json(platforms.find(({ platform }) => platform?.architecture === architecture)!);
  const layers: Descriptor[] = manifest.layers;
  return {
    name: index.annotations['io.containerd.image.name'],
    config: json(manifest.config).config,
    compressedBytes: layers.reduce((sum, { size }) => sum + size, 0),
    unpack: () => {
      const root = tempDir('root');
      execFileSync('chmod', ['755', root]);
      for (const layer of layers)
        execFileSync('tar', ['-xzp', '--numeric-owner', '-C', root], { input: blob(layer) });
      return root;
    },
  };
}
