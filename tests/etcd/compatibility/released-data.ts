/** The data directories that earlier releases wrote. testdata/README.md describes them. */
import { existsSync, linkSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import { REPOSITORY_ROOT, tempDir } from '../../support/harness/index.js';

/** Returns a new copy of a member's data directory. */
export function unpackReleased(commit: string, name: string): string {
  const source = join(REPOSITORY_ROOT, 'tests/etcd/compatibility/testdata', commit, name);
  const folder = tempDir('released');
  for (const file of readdirSync(source, { recursive: true, encoding: 'utf8' })) {
    if (!file.endsWith('.br')) continue;
    const target = join(folder, file.slice(0, -'.br'.length));
    mkdirSync(dirname(target), { recursive: true });
    writeFileSync(target, brotliDecompressSync(readFileSync(join(source, file))));
  }
  const snapDir = join(folder, 'member/snap');
  if (existsSync(snapDir)) linkSync(join(folder, 'member/db'), join(snapDir, 'db'));
  return folder;
}
