/**
 * `npm run lab:freeze` rebuilds web/lab/release-0.5 from the git history, with that release's own lock file and tools. The
 * result equals the committed files byte for byte.
 */
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { REPOSITORY_ROOT } from '../tests/support/harness/repository.js';

const COMMIT = 'ebe3b324a2b1cd420bf7190d8114f50c6aec03dd';
const TARGET = join(REPOSITORY_ROOT, 'web/lab/release-0.5');
const FILES = ['page.js', 'page.css', 'engine.js', 'shared.js', 'THIRD-PARTY-LICENSES.txt'];

/** The engine gets an entry of its own, so that a test can replay links without a browser. */
const CONFIG = `import { resolve } from 'node:path';
import { pageConfig } from './web/kit/page-config.mjs';
export default pageConfig('lab', {
  input: { page: resolve('web/lab/index.html'), engine: resolve('src/simulation/lab/index.ts') },
  preserveEntrySignatures: 'allow-extension',
  output: { entryFileNames: '[name].js', chunkFileNames: 'shared.js', assetFileNames: '[name][extname]' },
});`;

if (process.argv.length > 2) {
  console.error('usage: npm run lab:freeze');
  process.exit(2);
}
const folder = mkdtempSync(join(tmpdir(), 'quoin-lab-freeze-'));
const run = (program: string, ...args: string[]) =>
  execFileSync(program, args, { cwd: folder, stdio: 'inherit' });
try {
  run('git', '-C', REPOSITORY_ROOT, 'archive', '--output', join(folder, 'sources.tar'), COMMIT);
  run('tar', '-xf', 'sources.tar');
  process.env['QUOIN_PREPARE'] = 'no';
  run('npm', 'ci', '--ignore-scripts', '--prefer-offline', '--no-audit', '--no-fund', '--loglevel=error');
  writeFileSync(join(folder, 'vite.config.mjs'), CONFIG);
  run(process.execPath, 'node_modules/vite/bin/vite.js', 'build');
  mkdirSync(TARGET, { recursive: true });
  for (const name of FILES) copyFileSync(join(folder, 'dist/lab', name), join(TARGET, name));
} catch (error) {
  console.error(
    `${(error as Error).message}\nThe build needs the git history (git fetch --unshallow) and npm's packages.`,
  );
  process.exitCode = 1;
} finally {
  rmSync(folder, { recursive: true, force: true });
}
