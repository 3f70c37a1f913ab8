// Installs the packages, and builds the bundles and the pages, unless they are current. It imports no package, because it runs on a fresh clone.
import { type SpawnSyncOptions, spawnSync } from 'node:child_process';
import {
  existsSync,
  lstatSync,
  readdirSync,
  readFileSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';

export const root = dirname(import.meta.dirname);

/** Runs a command in the repository, its output shown; exits with its code if it fails. */
export function run(command: string, args: readonly string[], options: SpawnSyncOptions = {}): void {
  const result = spawnSync(command, args, { cwd: root, stdio: 'inherit', ...options });
  if (result.error) {
    console.error(`${command}: ${result.error.message}`);
    process.exit(1);
  }
  if (result.status !== 0) process.exit(result.status ?? 1);
}

/** On Windows npm is a batch file, which only a shell can run. The arguments must need no quoting. */
function runNpm(args: readonly string[], options: SpawnSyncOptions): void {
  if (process.platform === 'win32') run(['npm', ...args].join(' '), [], { ...options, shell: true });
  else run('npm', args, options);
}

/** Installs the packages of the lock file unless exactly they are installed. */
export function ensureInstalled(): void {
  const lock = readFileSync(join(root, 'package-lock.json'), 'utf8');
  const mark = join(root, 'node_modules', '.quoin-lock');
  if (existsSync(mark) && readFileSync(mark, 'utf8') === lock) return;
  if (!existsSync(mark) && existsSync(join(root, 'node_modules', '.package-lock.json'))) {
    // Installed by hand: newer than the lock file means current.
    const installed = statSync(join(root, 'node_modules', '.package-lock.json')).mtimeMs;
    if (installed >= statSync(join(root, 'package-lock.json')).mtimeMs) return;
  }
  // npm would follow the link and empty a directory that belongs to another tree.
  if (lstatSync(join(root, 'node_modules'), { throwIfNoEntry: false })?.isSymbolicLink()) {
    console.error(
      'node_modules is a symbolic link, and its packages are out of date. Run npm ci in the checkout that it points to, or remove the link.',
    );
    process.exit(1);
  }
  console.error('Installing packages (npm ci)...');
  runNpm(['ci', '--no-audit', '--no-fund', '--loglevel=error'], {
    stdio: ['ignore', 'ignore', 'inherit'],
    // The scripts that need a build make it.
    env: { ...process.env, QUOIN_PREPARE: 'no' },
  });
  writeFileSync(mark, lock);
}

export const SOURCE_FOLDERS = ['src', 'tests', 'bench', 'scripts', 'web'];

/** The newest modification time below a directory, for files that the build reads. */
function newestSource(folder: string): number {
  let newest = 0;
  try {
    newest = statSync(folder).mtimeMs;
    for (const entry of readdirSync(folder, { withFileTypes: true })) {
      const path = join(folder, entry.name);
      if (entry.isDirectory()) newest = Math.max(newest, newestSource(path));
      else if (/\.(tsx?|css|html|svg|txt)$/.test(entry.name))
        newest = Math.max(newest, statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0);
    }
  } catch (error) {
    // git may be removing the directory.
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
  }
  return newest;
}

export function lastEditMs(folders = SOURCE_FOLDERS): number {
  const lockedAt = statSync(join(root, 'package-lock.json')).mtimeMs;
  return Math.max(lockedAt, ...folders.map((name) => newestSource(join(root, name))));
}

/** Checks the types of these projects, by default of all, and writes their declarations to dist/types. */
export function checkTypes(...projects: string[]): void {
  console.error('Checking the types (tsc -b)...');
  run(process.execPath, [join(root, 'node_modules/typescript/bin/tsc'), '-b', ...projects]);
}

function bundle(...flags: string[]): void {
  console.error('Bundling the programs (rolldown)...');
  run(process.execPath, [join(root, 'scripts/bundle.ts'), ...flags]);
}

/** Bundles the programs unless they are newer than every source. V8 accepts only its own code cache, so the version of Node.js counts too. */
export function ensureBuilt(...flags: string[]): void {
  const mark = join(root, 'dist/.built');
  const began = new Date();
  const isCurrent = existsSync(mark) && statSync(mark).mtimeMs >= lastEditMs(['src', 'scripts']);
  if (isCurrent && readFileSync(mark, 'utf8') === process.version) return;
  bundle(...flags);
  writeFileSync(mark, process.version);
  // The build may have missed an edit that was made while it ran.
  utimesSync(mark, began, began);
}

/** Lets this process's children keep the sources without their types, and their compiled code, from one run to the next. */
export function useCompileCache(): void {
  process.env['NODE_COMPILE_CACHE'] ??= join(root, 'dist/.compile-cache');
}

/** It takes seconds; a start of the server must not wait for one that hangs. */
const PAGE_BUILD_MS_MAX = 300_000;
const PAGES: Record<string, string> = { lab: 'Raft Lab', console: 'console' };

/** Builds pages into dist/NAME, by default all. Returns false, with the reason shown, if that fails. */
export function buildPages(names = Object.keys(PAGES)): boolean {
  console.error(`Building the ${names.map((name) => PAGES[name]).join(' and the ')} (vite)...`);
  const options: SpawnSyncOptions = { cwd: root, stdio: ['ignore', 2, 2], timeout: PAGE_BUILD_MS_MAX };
  return spawnSync(process.execPath, [join(root, 'scripts', 'pages.ts'), ...names], options).status === 0;
}

/** Builds the pages that are older than their sources. Returns false if that fails. */
export function buildStalePages(names = Object.keys(PAGES)): boolean {
  const newest = lastEditMs(['web', 'src']);
  const stale = names.filter((name) => {
    const built = statSync(join(root, 'dist', name, 'index.html'), { throwIfNoEntry: false });
    return built === undefined || built.mtimeMs < newest;
  });
  return stale.length === 0 || buildPages(stale);
}

/** The server works without the pages, so a failure is not fatal. */
export function ensurePages(): void {
  if (!buildStalePages())
    console.error(
      'Some web pages (the Raft Lab or the console) could not be built. The server starts without them.',
    );
}

/** Builds everything that is published, unless it is current. */
export function ensurePackage(): void {
  ensureBuilt('--whole');
  if (!buildStalePages()) {
    console.error('The package was not built: the build of its pages failed or ran out of time.');
    process.exit(1);
  }
  // Every other build removes this file.
  if (!existsSync(join(root, 'dist/package/THIRD-PARTY-LICENSES.txt'))) bundle('--whole');
  run(process.execPath, [join(root, 'scripts/release/package-sbom.ts')]);
}
