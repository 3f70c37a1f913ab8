/** The data that releases wrote. testdata/README.md describes it. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { REPOSITORY_ROOT, tempDir } from '../../support/harness/index.ts';

/** Returns a new folder with the fixture's files, in which each member's data directory has the member's name. */
export function unpackReleased(fixture: string): string {
  const folder = tempDir('released');
  const archive = join(REPOSITORY_ROOT, 'tests/etcd/compatibility/testdata', `${fixture}.tar.xz`);
  execFileSync('tar', ['-xf', archive, '--no-same-owner', '-C', folder]);
  return folder;
}
