/** The last release, built from the history of this repository. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { REPOSITORY_ROOT } from '../../support/harness/index.ts';

export const LAST_RELEASE = { name: '0.10', commit: '0cb7047' };

/** Leaves out the release's tests and pages, which take most of the time of its own build. */
function buildServer(cwd: string): void {
  const node = (...args: string[]) => execFileSync(process.execPath, args, { cwd, stdio: 'pipe' });
  node('--eval', "import('./scripts/prepare.mjs').then((prepare) => prepare.ensureInstalled())");
  node('node_modules/typescript/bin/tsc', '-b', 'tsconfig.node.json');
  node('scripts/bundle.mjs');
}

/** Its server's executable; made once for a machine. Throws if the history or npm's packages are not at hand. */
export function releasedProgram(commit = LAST_RELEASE.commit): string {
  const folder = join(tmpdir(), `quoin-released-${commit}`);
  const program = join(folder, 'bin', 'quoin');
  if (existsSync(program)) return program;
  const making = `${folder}.${process.pid}`;
  mkdirSync(making, { recursive: true });
  try {
    const git = ['-c', 'safe.directory=*', '-C', REPOSITORY_ROOT];
    const archive = execFileSync('git', [...git, 'archive', commit], { maxBuffer: 1 << 30 });
    execFileSync('tar', ['-x', '-C', making], { input: archive });
    buildServer(making);
    renameSync(making, folder);
  } finally {
    rmSync(making, { recursive: true, force: true });
  }
  return program;
}
