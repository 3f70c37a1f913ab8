/** Downloads Node.js from its makers, and checks it against their signed list of checksums. */
import { mkdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { ARCHITECTURES, type Architecture } from './runtime.ts';
import { ReleaseError, run, sha256, writeFile } from './tools.ts';

export interface NodeSource {
  readonly version: string;
  /** A URL with the layout of https://nodejs.org/dist. */
  readonly mirror: string;
  /** The path or URL of a keyring with the keys that may sign a release. */
  readonly keyring: string;
}

const DOWNLOAD_MS_MAX = 600_000;

async function download(url: string): Promise<Buffer> {
  try {
    const response = await fetch(url, { signal: AbortSignal.timeout(DOWNLOAD_MS_MAX) });
    if (!response.ok) throw new Error(`status ${response.status}`);
    return Buffer.from(await response.arrayBuffer());
  } catch (error) {
    const { message } = ((error as Error).cause ?? error) as Error;
    throw new ReleaseError(`cannot download ${url}: ${message}. --node uses a Node.js that is already here.`);
  }
}

/** Unpacks the release into `folder`, and returns the path of its program. */
export async function downloadNode(
  source: NodeSource,
  architecture: Architecture,
  folder: string,
): Promise<string> {
  const version = `v${source.version.replace(/^v/, '')}`;
  const base = `${source.mirror.replace(/\/$/, '')}/${version}`;
  const save = async (url: string, name: string): Promise<string> => {
    writeFile(join(folder, name), await download(url));
    return join(folder, name);
  };
  const keyring = /^https?:/.test(source.keyring)
    ? await save(source.keyring, 'keyring.kbx')
    : resolve(source.keyring);
  const sums = await save(`${base}/SHASUMS256.txt`, 'SHASUMS256.txt');
  run('gpgv', ['--keyring', keyring, await save(`${base}/SHASUMS256.txt.sig`, 'SHASUMS256.txt.sig'), sums]);
  // The name has the version, so the signed list of another release does not pass.
  const name = `node-${version}-linux-${ARCHITECTURES[architecture].node}.tar.gz`;
  const archive = await save(`${base}/${name}`, name);
  if (
    !readFileSync(sums, 'utf8')
      .split('\n')
      .includes(`${sha256(readFileSync(archive))}  ${name}`)
  ) {
    throw new ReleaseError(`${base}/${name} does not match the signed checksums`);
  }
  const prefix = join(folder, 'unpacked');
  mkdirSync(prefix);
  run('tar', ['-xzf', archive, '-C', prefix, '--strip-components=1', '--no-same-owner']);
  return join(prefix, 'bin/node');
}
