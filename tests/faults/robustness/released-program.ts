/** A version that was released, built from the history of this repository. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { REPOSITORY_ROOT } from '../../support/harness/index.js';

/** The commit of each release. */
export const RELEASES: ReadonlyMap<string, string> = new Map([
  ['0.1', '773cf6a'],
  ['0.2', '06c63e9'],
  ['0.3', 'f4694fa'],
  ['0.4', '29843ae'],
  ['0.5', 'ebe3b32'],
  ['0.6', 'de1eded'],
  ['0.7', 'b81f5fd'],
  ['0.8', '931bfd4'],
  ['0.9', '66bfcc1'],
]);

/** Leaves out the release's tests and pages, which take most of the time of its own build. */
function buildServer(cwd: string): void {
  const node = (...args: string[]) => execFileSync(process.execPath, args, { cwd, stdio: 'pipe' });
  node('--eval', "import('./scripts/prepare.mjs').then((prepare) => prepare.ensureInstalled())");
  node('node_modules/typescript/bin/tsc', '-b', 'tsconfig.node.json');
  // Release 0.1 has no bundles.
  if (existsSync(join(cwd, 'scripts/bundle.mjs'))) node('scripts/bundle.mjs');
}

/** Runs on a stopped member what the manual prescribes before an earlier release starts. Any other program needs nothing. */
export function prepareDowngrade(dataDir: string, program: string): void {
  const release = [...RELEASES].find(([, commit]) => program.includes(`quoin-released-${commit}`))?.[0];
  if (release === undefined || Number(release) > 0.6) return;
  const manual = readFileSync(
    join(REPOSITORY_ROOT, 'docs/guides', release === '0.6' ? 'upgrade.md' : 'upgrade-older.md'),
    'utf8',
  );
  const command = /^test -L .*$/m.exec(manual)![0];
  const env = { ...process.env, db: join(dataDir, 'member/db') };
  execFileSync('sh', ['-c', `! test -L "$db" || { ${command}; }`], { env });
  if (Number(release) < 0.3 && existsSync(join(dataDir, 'member/snap')))
    renameSync(join(dataDir, 'member/snap'), join(dataDir, `member/snap.${Date.now()}`));
}

/** Its server's executable; made once for a machine. Throws if the history or npm's packages are not at hand. */
export function releasedProgram(commit: string): string {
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
