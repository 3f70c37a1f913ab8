// The preparation of `npm start`, `npm test` and `npm run check` on a fresh clone: installed packages and a current
// build. Plain JavaScript, because it runs before anything is built.
import { spawnSync } from 'node:child_process';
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
import { fileURLToPath } from 'node:url';
import '../bin/check-node.cjs';

export const root = dirname(dirname(fileURLToPath(import.meta.url)));

/** Runs a command in the repository, its output shown; exits with its code if it fails. */
export function run(command, args, options = {}) {
  const result = spawnSync(command, args, { cwd: root, stdio: 'inherit', ...options });
  if (result.error) {
    console.error(`${command}: ${result.error.message}`);
    process.exit(1);
  }
  if (result.status !== 0) process.exit(result.status ?? 1);
}

/** On Windows npm is a batch file, which only a shell can run. The arguments must need no quoting. */
function runNpm(args, options) {
  if (process.platform === 'win32') run(['npm', ...args].join(' '), [], { ...options, shell: true });
  else run('npm', args, options);
}

/** Installs the packages of the lock file unless exactly they are installed. */
export function ensureInstalled() {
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
function newestSource(folder) {
  let newest = 0;
  try {
    newest = statSync(folder).mtimeMs;
    for (const entry of readdirSync(folder, { withFileTypes: true })) {
      const path = join(folder, entry.name);
      if (entry.isDirectory()) newest = Math.max(newest, newestSource(path));
      else if (/\.(tsx?|css|html|mjs|svg|txt)$/.test(entry.name))
        newest = Math.max(newest, statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0);
    }
  } catch (error) {
    // git may be removing the directory.
    if (error.code !== 'ENOENT') throw error;
  }
  return newest;
}

export function lastEditMs(folders = SOURCE_FOLDERS) {
  const lockedAt = statSync(join(root, 'package-lock.json')).mtimeMs;
  return Math.max(lockedAt, ...folders.map((name) => newestSource(join(root, name))));
}

/** Calls `build` unless the mark in dist has this text, and is newer than every source in the folders. */
function buildIfStale(name, text, folders, build) {
  const mark = join(root, 'dist', name);
  const began = new Date();
  const isCurrent = existsSync(mark) && statSync(mark).mtimeMs >= lastEditMs(folders);
  if (isCurrent && readFileSync(mark, 'utf8') === text) return;
  build();
  writeFileSync(mark, text);
  // The build may have missed an edit that was made while it ran.
  utimesSync(mark, began, began);
}

function compile(...projects) {
  console.error('Building (tsc -b)...');
  run(process.execPath, [join(root, 'node_modules', 'typescript', 'bin', 'tsc'), '-b', ...projects]);
}

/** Leaves out the tests, which take most of the compiler's time. */
export const compileProduct = () => compile('tsconfig.node.json');

export function ensureCompiled() {
  buildIfStale('.compiled', '', SOURCE_FOLDERS, compile);
}

const bundle = (...flags) => run(process.execPath, [join(root, 'scripts/bundle.mjs'), ...flags]);

/** The bundles depend on the version of Node.js, since V8 accepts only its own code cache. */
const bundleIfStale = (build) => buildIfStale('.built', process.version, ['src', 'scripts'], build);

export function ensureBuilt() {
  ensureCompiled();
  bundleIfStale(bundle);
}

/** It takes seconds; a start of the server must not wait for one that hangs. */
const PAGE_BUILD_MS_MAX = 300_000;
const PAGES = { lab: 'Raft Lab', console: 'console' };

/** Builds pages into dist/NAME, by default all. Returns false, with the reason shown, if that fails. */
export function buildPages(names = Object.keys(PAGES)) {
  console.error(`Building the ${names.map((name) => PAGES[name]).join(' and the ')} (vite)...`);
  const options = { cwd: root, stdio: ['ignore', 2, 2], timeout: PAGE_BUILD_MS_MAX };
  return spawnSync(process.execPath, [join(root, 'scripts', 'pages.mjs'), ...names], options).status === 0;
}

/** Builds the pages that are older than their sources. Returns false if that fails. */
export function buildStalePages(names = Object.keys(PAGES)) {
  const newest = lastEditMs(['web', 'src']);
  const stale = names.filter((name) => {
    const built = statSync(join(root, 'dist', name, 'index.html'), { throwIfNoEntry: false });
    return built === undefined || built.mtimeMs < newest;
  });
  return stale.length === 0 || buildPages(stale);
}

/** The server works without the pages, so a failure is not fatal. */
export function ensurePages() {
  if (!buildStalePages())
    console.error(
      'Some web pages (the Raft Lab or the console) could not be built. The server starts without them.',
    );
}

/** Builds everything that is published, unless it is current. */
export function ensurePackage() {
  bundleIfStale(() => {
    compileProduct();
    bundle('--whole');
  });
  if (!buildStalePages()) {
    console.error('The package was not built: the build of its pages failed or ran out of time.');
    process.exit(1);
  }
  // Every other build removes this file.
  if (!existsSync(join(root, 'dist/package/THIRD-PARTY-LICENSES.txt'))) bundle('--whole');
  run(process.execPath, [join(root, 'dist/scripts/release/package-sbom.js')]);
}
